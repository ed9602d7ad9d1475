/** A setting, by the name that it has in its program's own files. */
export interface ProgramSetting {
  program: string;
  name: string;
}
