import { expect, it } from 'vitest';
import { isOwnCgroup, listsCpu } from './cgroup.js';

it.each([
  ['4:memory:/docker/abc123,0::/docker/abc123', true],
  ['0::/system.slice/docker-abc123.scope', true],
  ['4:memory:/docker/abc123,0::/system.slice/containerd.service', false],
  ['0::/system.slice/containerd.service,4:memory:/docker/abc123', false],
  ['10:memory:/docker/abc123', false],
  ['-', false],
])('%s is a v2 cgroup of the container: %s', (cgroups, isOwn) => {
  expect(isOwnCgroup(cgroups, 'abc123')).toBe(isOwn);
});

it.each([
  ['cpuset cpu io memory pids\n', true],
  ['cpu\n', true],
  ['cpuset hugetlb\n', false],
  ['', false],
])('%j has the controller cpu: %s', (controllers, hasCpu) => {
  expect(listsCpu(controllers)).toBe(hasCpu);
});
