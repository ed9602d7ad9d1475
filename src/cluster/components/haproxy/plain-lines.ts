const OPTIONS = [
  /check|no-check|check-ssl|backup|disabled|enabled/,
  /(port|(fast|down)?inter|rise|fall|maxconn|maxqueue|weight|slowstart)\s+\d+[a-z]{0,2}/,
  /(on-marked-down|verify|addr|resolvers|init-addr|ca-file)\s+[\w.,:/-]+/,
].map(({ source }) => source);
const PLAIN_SERVER = new RegExp(
  `^\\s*(default-server|server\\s+[\\w.:-]+\\s+[\\w.:[\\]-]+)(\\s+(${OPTIONS.join('|')}))*\\s*$`,
);

/** Whether a line is a server whose options certainly hold no secret, so that advice may repeat it. */
export function isPlainServer(line: string): boolean {
  return PLAIN_SERVER.test(line);
}
