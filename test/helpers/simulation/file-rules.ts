/** What a file system, and the programs beside ours, do not allow. */
export interface FileRules {
  /** Names ignore letter case, but keep it. */
  readonly ignoresCase: boolean
  /** An open file can be neither renamed, replaced nor removed, and neither can a directory that contains one. */
  readonly protectsOpenFiles: boolean
  /** How often a file that is about to be opened, renamed or removed has just been opened by another program, such as a virus scanner. */
  readonly scannedShare: number
}

export const fileRules = {
  linux: { ignoresCase: false, protectsOpenFiles: false, scannedShare: 0 },
  macos: { ignoresCase: true, protectsOpenFiles: false, scannedShare: 0 },
  windows: { ignoresCase: true, protectsOpenFiles: true, scannedShare: 0.1 },
} as const satisfies Record<string, FileRules>

export type FileRulesName = keyof typeof fileRules

export const fileRulesNames: readonly FileRulesName[] = ['linux', 'macos', 'windows']
