export interface Outcome {
  readonly files: readonly {
    readonly path: string
    readonly seconds: number
    readonly errors: readonly string[]
    readonly tests: readonly { readonly name: string; readonly state: string; readonly remark?: string }[]
  }[]
  readonly errors: readonly string[]
}

export type EndedSuite =
  | { readonly name: string; readonly outcome: Outcome; readonly seconds: number }
  | { readonly name: string; readonly reason: string; readonly isOptional?: boolean }

export function checkedOutcome(outcome: Outcome | undefined, status: number): Outcome

export function countsOf(outcome: Outcome): Readonly<Record<'passed' | 'failed' | 'skipped', number>>

export function describeSuite(suite: Extract<EndedSuite, { outcome: Outcome }>): string

export function formatFileTimes(suites: readonly EndedSuite[]): string

export function closingLines(
  suites: readonly EndedSuite[],
  isStrict: boolean,
): { readonly lines: readonly string[]; readonly total: Readonly<Record<'passed' | 'failed' | 'skipped', number>> }
