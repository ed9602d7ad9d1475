import { writeFile } from 'node:fs/promises';
import { formatKnownNames, KNOWN_NAMES_FILE } from './known-names.js';

await writeFile(KNOWN_NAMES_FILE, formatKnownNames());
