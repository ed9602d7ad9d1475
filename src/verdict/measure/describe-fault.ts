/** The name of a fault in a report. An operation goes by its own name: "switchover". */
export function describeFault({ fault, operation }: { fault: string; operation?: string | undefined }): string {
  // The fault `restart` restarts the container.
  return operation === 'restart' ? 'PostgreSQL restart' : (operation ?? fault);
}
