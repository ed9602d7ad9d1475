import { mkdtempSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { engineError } from './engine-errors.js';

const errorAt = (path: string, code: string) =>
  engineError(Object.assign(new Error(code), { code }), { url: `unix://${path}`, source: 'DOCKER_HOST' });

it("names Podman's socket instead of the group docker, also behind the link of podman-docker", () => {
  const link = join(mkdtempSync(join(tmpdir(), 'socket-')), 'docker.sock');
  expect(errorAt(link, 'EACCES').hint).toContain('docker group');
  symlinkSync('podman/podman.sock', link);
  expect(errorAt(link, 'EACCES')).toMatchObject({ code: 'ENGINE_PERMISSION', hint: undefined });
  expect(errorAt(link, 'EACCES').message).toContain('enable --now podman.socket');
  expect(errorAt('/run/user/7/podman/podman.sock', 'ENOENT').message).toContain('enable --now podman.socket');
  expect(errorAt('/run/user/7/podman/podman.sock', 'TIMEOUT').message).toContain('does not answer');
});
