import type { Rule } from '../rule.js';

export const paused: Rule = ({ live }) =>
  live?.cluster.isPaused
    ? [{ about: 'pause', text: 'Patroni is paused: it does not fail over. End it with `patronictl resume`.' }]
    : [];
