/** Up to 0.15.0, an index of runs or of a matrix had no stamp. Such a file is known by its fixed parts. */
export const UNSTAMPED_INDEXES: readonly RegExp[] = [
  /^<!doctype html>\n.*\n.*\n<title>[A-Z]+ (?:campaigns|(?:Patroni acceptance test, )?[\d,]+ runs?) – patroni-chaos</,
  /^<!doctype html>\n.*\n.*\n<title>.* – patroni-chaos<[^]*<section id="suites">/,
  /^## .*\n\n.*patroni-chaos \d.*\n[^]*\n<details><summary>Versions and machine<\/summary>\n/,
  /^## .*\n\n.*patroni-chaos \d.*\n\n### (?:Did not pass|Campaigns|Newest campaigns?)\n/,
  /^## .*\n\n### By Debian release\n[^]*\n<sub>patroni-chaos \d.*<\/sub>\n$/,
];
