import type { PassThroughSettings, SettingOverrides } from '../cluster/components/settings.js';
import type { CustomParts } from '../cluster/topology/custom-parts.js';
import type { Deployment } from './deployment.js';
import type { Edit } from '../cluster/source/edit.js';
import type { EnvEntry } from '../cluster/source/env-file.js';
import type { LoadedDeployment } from './load.js';
import { Findings } from '../cluster/source/section.js';
import type { FileSystem, Launch, Source, SourceFile } from '../cluster/source/source.js';

/** A file whose kind is in question. */
export interface Sample {
  /** In lower case, and without an ending such as .j2 or .bak. */
  name: string;
  text: string;
  /** Its outermost keys, if it is YAML or JSON. */
  keys: readonly string[];
}

/** Files of this machine, of which nothing says where they run. */
export interface LooseFiles {
  /** The values of the program's option. A list stands for files that are known to be of one launch. */
  paths: readonly (string | readonly string[])[];
  envFiles: readonly EnvEntry[][];
  fileSystem: FileSystem;
  findings: Findings;
}

/** What sources, fixes and the twin ask of every program. */
export interface ProgramKind {
  name: Launch['program'];
  /** Whether a file is this program's. It must also recognise a broken one, whose parser then names the mistake. */
  detect: (file: Sample) => boolean;
  /** Reads loose files, and sorts them into one launch for each host. @throws UsageError */
  collect: (given: LooseFiles) => Promise<Launch[]>;
  /** Adds the file that a running process names to its launch. Returns none if it has only defaults. @throws UsageError */
  complete?: (launch: Launch, read: (path: string) => Promise<SourceFile[]>) => Promise<Launch[]>;
  /** Returns the source with those of the edits that are about this program. @throws UsageError */
  edit?: (source: Source, edits: readonly Edit[], deployment: LoadedDeployment) => Source;
  /** Returns the program's part of the twin, and notes each difference. */
  translate: (deployment: Deployment, findings: Findings) => TwinPart;
}

/** Keys of a stack. The `settings` and `programs` of all parts are joined. */
export type TwinPart = Partial<Omit<CustomParts, 'watchdog'> & PassThroughSettings> & { settings?: SettingOverrides };
