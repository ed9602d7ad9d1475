import { constants, setPriority } from 'node:os';

// In `npm test`, the unit tests get only the CPU time that the real runs leave. Those would be inconclusive otherwise.
setPriority(constants.priority.PRIORITY_LOW);
