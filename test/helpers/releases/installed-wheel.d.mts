export interface InstalledWheel {
  readonly wheel: string
  /** The Python of the environment in which the wheel is installed. */
  readonly python: string
  /** The Python of the environment with pytest, ruff and mypy. */
  readonly tools: string
  /** The temporary directory that `env` names. */
  readonly temporary: string
  readonly env: NodeJS.ProcessEnv
}
export function installWheel(parent: string, say: (text: string) => void, checkout?: string): InstalledWheel
