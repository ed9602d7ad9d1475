import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { imagesDirectory } from '../../core/paths.js';
import { NEWER_LABEL } from '../docker/labels.js';
import { archiveOf } from './archive.js';

/** What is changed in an image of a single suite: a piece of a Dockerfile, and the files that it copies. */
export interface ImagePart {
  /** Lines before the stage of the image. */
  stages?: readonly string[];
  lines: readonly string[];
  files?: Readonly<Record<string, string | Buffer>>;
}

const PATRONI = '/usr/lib/python3/dist-packages/patroni';

/** Another Patroni in the place of the image's: from an archive of its package, or from an image by name. */
export function otherPatroni(patroni: Buffer | string): ImagePart {
  const isArchive = typeof patroni !== 'string';
  return {
    lines: [
      `RUN rm -r ${PATRONI}`,
      isArchive ? 'ADD patroni.tar /usr/lib/python3/dist-packages/' : `COPY --from=${patroni} ${PATRONI} ${PATRONI}`,
      // As Debian's package does: otherwise each start of Patroni would compile it.
      `RUN python3 -m compileall -q ${PATRONI}`,
    ],
    files: isArchive ? { 'patroni.tar': patroni } : {},
  };
}

/** Another Patroni in the place of the image's, from an image of `fetchRelease`. Its libraries hide Debian's. */
export function installFetchedPatroni(image: string): ImagePart {
  return {
    lines: [
      `COPY --from=${image} /fetched/ /fetched/`,
      [
        `RUN rm -r ${PATRONI} && mv /fetched/patroni ${PATRONI}`,
        "libraries=$(python3 -c 'import site; print(site.getsitepackages()[0])')",
        'mkdir -p $libraries && cp -r /fetched/libraries/. $libraries && rm -r /fetched',
        `python3 -m compileall -q ${PATRONI} $libraries`,
      ].join(' && '),
    ],
  };
}

/** The PostgreSQL of an image of `fetchRelease`, beside those that are there. */
export function addFetchedPostgresql(image: string): ImagePart {
  // Its clients look for the socket in /tmp, and Debian's here.
  return { lines: [`COPY --from=${image} /fetched/ /usr/lib/postgresql/`, 'ENV PGHOST=/var/run/postgresql'] };
}

export function removePostgresql(): ImagePart {
  return { lines: ['RUN rm -rf /usr/lib/postgresql /usr/share/postgresql && find /usr/local/bin -xtype l -delete'] };
}

/** Makes the oldest PostgreSQL of the image the one that runs, and adds the scripts that upgrade to the newest. */
export function useOldestPostgresql(): ImagePart {
  return {
    lines: [
      'COPY postgresql new-cluster /opt/upgrade/',
      'RUN cd /opt/upgrade && chmod +x postgresql new-cluster && ./postgresql use oldest',
    ],
    files: { postgresql: upgradeScript('postgresql'), 'new-cluster': upgradeScript('new-cluster') },
  };
}

/** The Patroni of another image, and the script that installs it in a running container. */
export function newerPatroni(image: string, isFetched: boolean): ImagePart {
  return {
    lines: [
      `COPY --from=${image} ${isFetched ? '/fetched/patroni' : PATRONI} /opt/upgrade/patroni.new`,
      'COPY upgrade-patroni /opt/upgrade/patroni',
      'RUN chmod +x /opt/upgrade/patroni',
    ],
    files: { 'upgrade-patroni': upgradeScript('patroni') },
  };
}

/**
 * The PostgreSQL of an older image, which runs until the script has upgraded the cluster to the one of this image. It
 * comes with the libraries that the newer Debian has no longer.
 */
export function olderPostgresql(image: string): ImagePart {
  return {
    stages: [
      `FROM ${image} AS older`,
      [
        'RUN mkdir -p /older/usr/lib /older/usr/share /older/libraries',
        'cp -a /usr/lib/postgresql /older/usr/lib/',
        'cp -a /usr/share/postgresql /older/usr/share/',
        "ldd /usr/lib/postgresql/*/bin/* /usr/lib/postgresql/*/lib/*.so | sed -n 's/.* => \\(\\/[^ ]*\\) .*/\\1/p' | " +
          'sort -u | xargs cp -L -t /older/libraries',
      ].join(' && '),
    ],
    lines: [
      'COPY --from=older /older/usr/ /usr/',
      'COPY --from=older /older/libraries/ /opt/upgrade/libraries/',
      [
        'RUN cd /opt/upgrade',
        'for own in libraries/*; do ldconfig -p | grep -q "$(basename $own) " || cp $own /usr/local/lib/; done',
        'rm -r libraries && ldconfig',
      ].join(' && '),
    ],
  };
}

/** On the image that a newer one can replace: its name. */
export function replaceableBy(newer: string): ImagePart {
  return { lines: [`LABEL ${NEWER_LABEL}=${newer}`] };
}

/** PostgreSQL of the same major version with the updates of Debian's security archive. */
export function securityUpdates(): ImagePart {
  return {
    lines: ['COPY security-updates /opt/upgrade/', 'RUN chmod +x /opt/upgrade/* && /opt/upgrade/security-updates'],
    files: { 'security-updates': upgradeScript('security-updates') },
  };
}

/** The scripts of upgrades. They are not among the files that the Dockerfile copies. */
export function upgradeScript(name: 'patroni' | 'postgresql' | 'new-cluster' | 'security-updates'): string {
  return readFileSync(join(imagesDirectory(), 'upgrade', name), 'utf8');
}

/** The scripts that fetch and install what Debian does not have. */
export const VERSION_SCRIPTS = ['fetch', 'install-binary'] as const;

export function readVersionScript(name: (typeof VERSION_SCRIPTS)[number]): string {
  return readFileSync(join(imagesDirectory(), 'versions', name), 'utf8');
}

/** The build context of an image with these parts added to it. */
export function withParts(target: string, from: string, parts: readonly ImagePart[]): Promise<Buffer> {
  const stages = parts.flatMap((part) => part.stages ?? []);
  const lines = [...stages, `FROM ${from} AS ${target}`, ...parts.flatMap((part) => part.lines)];
  const files = Object.assign({}, ...parts.map((part) => part.files ?? {})) as Record<string, string | Buffer>;
  return archiveOf({ folder: '.', paths: [], made: { Dockerfile: lines.join('\n'), ...files } });
}
