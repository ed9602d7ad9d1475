/** The name of the slot that Patroni keeps for a member (dcs/__init__.py, slot_name_from_member_name). */
export function slotOfMember(name: string): string {
  const spell = (char: string): string =>
    '-.'.includes(char) ? '_' : `u${String(char.codePointAt(0)).padStart(4, '0')}`;
  return name
    .toLowerCase()
    .replaceAll(/[^a-z\d_]/gu, spell)
    .slice(0, 63);
}
