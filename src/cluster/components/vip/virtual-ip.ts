/** A value of a user's file, and where it stands. */
export interface Written {
  value: string;
  path: string;
  line: number;
}

/** An address that one keepalived may put on its host. */
export interface KeepalivedIp {
  program: 'keepalived';
  address: Written;
  routerId: Written | undefined;
  /** The names of the scripts and processes that it tracks. A command is not kept, since it may hold a password. */
  tracks: string[];
}

/** The address of one vip-manager, which has it while the key has that value. */
export interface VipManagerIp {
  program: 'vip-manager';
  address: Written;
  /** With `patroni`, the key is a path of the REST API. */
  dcsType: string;
  key: Written | undefined;
  /** Undefined: the name of its host. */
  value: Written | undefined;
}

export type VirtualIp = KeepalivedIp | VipManagerIp;
