export interface NodeBinary {
  readonly version: string
  readonly binary: Buffer
  readonly license: Buffer
  /** The shared libraries that a local Linux binary loads. */
  readonly libraries: readonly string[]
  /** The shared libraries that are not part of the operating system. */
  readonly extraLibraries: readonly string[]
}
export function readRunningNode(): NodeBinary
export function findExtraLibraries(libraries: readonly string[], system: 'linux' | 'darwin' | 'win32'): string[]
export function downloadNode(version: string, platform: string, baseUrl?: string): Promise<NodeBinary>
