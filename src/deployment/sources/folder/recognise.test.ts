import { expect, it } from 'vitest';
import { recognise } from './recognise.js';

it("takes pip's list of packages for no file of variables", () => {
  expect(recognise('requirements.txt', 'redis==5.2.1\npika==1.3.2\n')).toBeUndefined();
  expect(recognise('variables', 'A=1\nB==2\n')).toEqual({ kind: 'envFile' });
});

it('calls a list of services a Compose file only if it has an image or a build', () => {
  const services = 'services:\n  etcd1:\n';
  expect(recognise('cloud.yaml', `${services}    source: { directory: etcd }\n`)).toMatchObject({
    why: 'a list of services without an image or a build',
  });
  for (const line of ['image: etcd', 'build: .', '{ image: etcd }'])
    expect(recognise('cloud.yaml', `${services}    ${line}\n`)).toMatchObject({ why: 'a Compose file' });
});
