/**
 * Shell commands that lead the psql after them to the PostgreSQL of this container. postmaster.pid has its port in line
 * 4 and the folder of its socket in line 5, which in a user's image may not be where psql looks.
 */
export const FIND_SOCKET = `
for process in /proc/[0-9]*; do
  read -r postmaster 2>/dev/null < $process/cwd/postmaster.pid || continue
  [ "/proc/$postmaster" = $process ] || continue
  data=$(readlink $process/cwd) || continue
  PGPORT=$(sed -n 4p "$data/postmaster.pid")
  PGHOST=$(cd "$data" && cd "$(sed -n 5p postmaster.pid)" && pwd)
  export PGPORT PGHOST
done`;
