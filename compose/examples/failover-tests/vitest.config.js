// Vitest's defaults. Without this file, vitest would use the configuration of a parent folder.
export default {};
