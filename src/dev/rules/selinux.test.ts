import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { composeDirectory } from '../../core/paths.js';

interface Service {
  volumes?: string[];
  cap_add?: string[];
  security_opt?: string[];
}

const services = readdirSync(composeDirectory(), { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('docker-compose.yml'))
  .flatMap((path) => {
    const file = parse(readFileSync(join(composeDirectory(), path), 'utf8'), { merge: true }) as {
      services: Record<string, Service>;
    };
    return Object.entries(file.services).map(([name, service]) => ({ at: `${path}: ${name}`, ...service }));
  });

it('every mount of a file of the machine has SELinux relabel it', () => {
  const mounts = services.flatMap(({ at, volumes = [] }) =>
    volumes.filter((one) => /^[./].*:/.test(one)).map((one) => `${at}: ${one}`),
  );
  expect(mounts).not.toEqual([]);
  expect(mounts.filter((one) => !/[:,]z$/.test(one))).toEqual([]);
});

it('every container that mounts file systems itself has no SELinux label', () => {
  const mounting = services.filter(({ cap_add = [] }) => cap_add.includes('SYS_ADMIN'));
  expect(mounting).not.toEqual([]);
  expect(
    mounting.filter(({ security_opt = [] }) => !security_opt.includes('label=disable')).map(({ at }) => at),
  ).toEqual([]);
});
