import { valueAt } from '../../../../cluster/components/patroni/node-config.js';
import { isTruthy, scalarText, sectionOf, type Mapping } from '../../../../cluster/components/patroni/values.js';
import type { Login } from '../../../../cluster/topology/layout.js';
import { placeholderIn } from '../../../../cluster/source/placeholders.js';
import type { Findings, Section } from '../../../../cluster/source/section.js';
import { decidedText } from '../../../../cluster/source/addresses.js';
import type { StandIns } from '../../../stand-ins.js';

const OWN_NAMES = { superuser: 'postgres', replication: 'replicator', rewind: 'rewinder' } as const;
export type Role = keyof typeof OWN_NAMES;
export const ROLES: readonly Role[] = ['superuser', 'replication', 'rewind'];

/** The accounts with which the nodes log in to each other. What a file lacks is as in the first file that has it. */
export class Accounts {
  /** The user's name for each stand-in; undefined where no file has it. */
  readonly users = new Map<string, string | undefined>();

  constructor(
    private readonly files: readonly Section[],
    private readonly standIns: StandIns,
    private readonly findings: Findings,
  ) {
    for (const role of ROLES.filter((one) => one !== 'rewind' || files.some((file) => hasAccount(file, one)))) {
      const name = this.nameOf(files[0], role);
      if (name === undefined || ![...this.users.values()].includes(name)) this.users.set(OWN_NAMES[role], name);
      if (name !== undefined) standIns.names[this.standIn(name)] = name;
    }
    for (const name of files.flatMap((file) => ROLES.flatMap((role) => this.nameOf(file, role) ?? [])))
      this.users.set(this.standIn(name), name);
  }

  standIn(name: string): string {
    return [...this.users].find(([, known]) => known === name)?.[0] ?? this.standIns.nameOf('user', name);
  }

  login(file: Section, role: Role | 'rest'): Login {
    const name = this.nameOf(file, role);
    const unnamed = role === 'rest' ? 'api' : OWN_NAMES[role];
    const user = name === undefined ? unnamed : this.standIn(name);
    const roles = role === 'rest' || name === undefined ? [role] : [role, ...ROLES];
    const passwords = [file, ...this.files].flatMap((one) =>
      roles.filter((each) => this.nameOf(one, each) === name).map((each) => passwordIn(accountIn(one, each))),
    );
    if (passwords[0] === undefined && (role === 'rest' || !lacksPassword(file, role)))
      this.findings.assume('passwords that the files lack', 'the right ones come from the environment', {
        kind: 'default',
        option: '--env-file FILE',
      });
    return { user, password: this.standIns.numberOf('password', passwords.find(Boolean) ?? `\0${user}`) };
  }

  private nameOf(file: Section | undefined, role: Role | 'rest'): string | undefined {
    return [file, ...this.files].map((one) => one && decidedText(accountIn(one, role)['username'])).find(Boolean);
  }
}

export function hasAccount(file: Section, role: Role | 'rest'): boolean {
  return isTruthy(accountIn(file, role));
}

/** Before Patroni 1.0, accounts stood outside `authentication`, and it still reads them there. */
export function pathOfAccount({ values }: Section, role: Role | 'rest'): string[] {
  const section = role === 'rest' ? 'restapi' : 'postgresql';
  const isOld = valueAt(values, [section, 'authentication']) === undefined;
  if (role === 'rest') return [section, isOld ? 'auth' : 'authentication'];
  return isOld && role !== 'rewind' ? [section, role] : [section, 'authentication', role];
}

export function lacksPassword(file: Section, role: Role): boolean {
  return scalarText(accountIn(file, role)['password']) === '';
}

export function accountIn(file: Section, role: Role | 'rest'): Mapping {
  const account = valueAt(file.values, pathOfAccount(file, role));
  const [, username, password] = /^(.*?):(.*)$/.exec(scalarText(account)) ?? [];
  return username === undefined ? sectionOf(account) : { username, password };
}

/** A password may have a `$` or `<` inside. One that was blanked out says nothing. */
function passwordIn({ password }: Mapping): string | undefined {
  const text = scalarText(password);
  return placeholderIn(text) === text || /\$\{|\{\{|^(\**|x{3,}|redacted)$/i.test(text) ? undefined : text;
}
