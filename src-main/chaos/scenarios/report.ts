import { durationText } from '../../shared/text/amounts.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import { type Finding, type PublicFinding, toPublicFinding } from '../../contract/views/findings.ts'
import type { ExpectationView, ScenarioRunView } from '../../contract/views/scenarios.ts'

type Run = Omit<ScenarioRunView, 'outcome' | 'headline' | 'report'>

const resultNames = { met: 'passed', missed: 'failed', unknown: 'inconclusive', waiting: 'pending' } as const

function describePhase({ phase, faults }: Run, isWaiting: boolean): readonly [string, string?] | undefined {
  if (phase === 'preparing') return ['Preparing the scenario…']
  if (phase === 'judging') return ['The faults are over.', 'Waiting for the applications to catch up.']
  if (phase === 'ended') return undefined
  const active = faults.findLast(it => it.state === 'on')
  if (active !== undefined) return [active.sentence]
  return ['No fault is active.', isWaiting ? 'Waiting for the applications to process records.' : '']
}

/** Derives the outcome and headline from the expectations. `failure` says why the run did not finish. */
export function withOutcome(run: Run, failure: string | undefined, isWaiting = false): ScenarioRunView {
  const view = (outcome: ScenarioRunView['outcome'], first: string, second = '') => ({
    ...run,
    outcome,
    headline: { first, second },
    report: null,
  })
  const progress = describePhase(run, isWaiting)
  if (progress !== undefined) return view(null, ...progress)
  const failed = run.expectations.filter(it => it.state === 'missed')
  const open = run.expectations.filter(it => it.state === 'unknown')
  const all = plural(run.expectations.length, 'expectation')
  if (failed.length > 0) return view('missed', `${failed.length} of ${all} failed.`, failed[0]?.evidence)
  if (failure !== undefined)
    return view('unknown', 'The scenario did not finish.', `${failure.charAt(0).toUpperCase()}${failure.slice(1)}.`)
  if (open.length > 0)
    return view('unknown', `${open.length} of ${all} ${open.length === 1 ? 'is' : 'are'} inconclusive.`, open[0]?.evidence)
  return view('met', run.expectations.length === 1 ? 'The expectation passed.' : `All ${all} passed.`)
}

export interface Report extends Omit<ScenarioRunView, 'report' | 'phase'> {
  readonly about: string
  readonly version: string
  readonly notes: readonly string[]
  /** Null if the findings could not be fetched. */
  readonly findings: readonly PublicFinding[] | null
}

/** The doctor quotes keys, which may be the names of customers. */
const withoutKeys = (text: string): string => text.replace(/([Tt]he key) ".*"/s, '$1 …')

export function reportedFinding(finding: Finding): PublicFinding {
  const part = toPublicFinding(finding)
  return { ...part, sentence: withoutKeys(part.sentence), evidence: withoutKeys(part.evidence) }
}

export function clockText(ms: number): string {
  const seconds = Math.round(ms / 1_000)
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`
}

/** Removes control characters, line breaks and the characters that reverse the direction of text. */
export const toOneLine = (text: string): string => text.replace(/[\p{Cc}\u2028-\u202e\u2066-\u2069]+/gu, ' ')

/**
 * Scenario files and clients supply text, which must not become markup, links or mentions. An underscore inside a word has no meaning in
 * Markdown. Renderers find URLs and mentions after removing backslashes, so those go into code spans.
 */
function plain(text: string): string {
  const special = /([^\s`|]*(?::\/\/|www\.|@\w)[^\s`|]*)|[\\`*<[|~&$]|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])/giu
  return toOneLine(text)
    .trim()
    .replace(special, (match, link?: string) => (link === undefined ? `\\${match}` : ` \`${link}\` `))
    .replace(/ {2,}/g, ' ')
    .trim()
    .replace(/^(?!--\w)[#>+=-]|(?<=^\d+)[.)](?= )/, '\\$&')
}

const row = (cells: readonly string[]): string => `| ${cells.map(plain).join(' | ')} |`
const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  rows.length === 0 ? '' : [row(head), `|${'---|'.repeat(head.length)}`, ...rows.map(row)].join('\n')
const section = (title: string, text: string): string => (text === '' ? '' : `## ${title}\n\n${text}`)
const list = (lines: readonly string[]): string => lines.map(line => `- ${plain(line)}`).join('\n')

const describeResult = (state: ExpectationView['state']): string => (state === 'missed' ? 'FAILED' : resultNames[state])

function describeWork(expectations: readonly ExpectationView[]): string {
  const rows = expectations.flatMap(({ title, work = [] }) =>
    work.map(it => [title, it.fault, formatCount(it.before), formatCount(it.after)]),
  )
  return table(['expectation', 'fault', 'records before', 'records after'], rows)
}

function describeFailure({ title, explanation }: ExpectationView): string {
  if (explanation === undefined) return ''
  const records = explanation.records.map(it => `${plain(it.position)}:\n\n${list(it.events)}`)
  const parts = [...records, `**Likely bug:** ${plain(explanation.cause)}`, `**Fix:** ${plain(explanation.fix)}`]
  return section(`Failed: ${plain(title)}`, parts.join('\n\n'))
}

export function markdownOf(report: Report): string {
  const { headline, findings, startedAtMs } = report
  const verdicts = report.expectations.map(it => [describeResult(it.state), it.title, formatCount(it.records), it.evidence])
  const faults = report.faults.map(it => [
    it.state === 'planned' ? 'never' : `${clockText(it.fromMs)} to ${clockText(it.untilMs)}`,
    it.sentence,
    it.hits === null ? '' : formatCount(it.hits),
  ])
  const found = list(findings?.map(it => `${it.sentence} ${it.evidence} ${it.cure} (${it.level}: ${it.id})`) ?? [])
  const when =
    startedAtMs === null ? '' : `, ${new Date(startedAtMs).toISOString().slice(0, 19)}Z, for ${durationText(report.elapsedMs)}`
  const parts = [
    `# ${plain(report.title)}`,
    `**${plain(headline.first)}** ${plain(headline.second)}`.trim(),
    plain(report.about),
    table(['result', 'expectation', 'records', 'evidence'], verdicts),
    ...report.expectations.map(describeFailure),
    section('Faults', table(['time', 'fault', 'hits'], faults)),
    section('Work around each fault', describeWork(report.expectations)),
    section('Notes', list(report.notes)),
    section('What a correct application does', plain(report.careful)),
    section('Findings', findings === null ? 'Not available.' : found || 'None.'),
    `Brokerbench ${report.version}${when}.`,
  ]
  return `${parts.filter(part => part !== '').join('\n\n')}\n`
}

export interface SuiteReport {
  readonly outcome: NonNullable<Report['outcome']>
  readonly scenarios: readonly Report[]
  /** The scenarios that were left out, because the run was interrupted, the application never connected, or it has no baseline. */
  readonly notRun: readonly string[]
  /** The scenarios that do not apply to this kind of application. They don't affect the outcome. */
  readonly skipped: readonly { readonly name: string; readonly reason: string }[]
}

export function summarizeSuite(scenarios: readonly Report[], notRun: readonly string[]): SuiteReport {
  const isComplete = notRun.length === 0 && scenarios.length > 0 && scenarios.every(it => it.outcome === 'met')
  const unlessFailed = isComplete ? 'met' : 'unknown'
  return { outcome: scenarios.some(it => it.outcome === 'missed') ? 'missed' : unlessFailed, scenarios, notRun, skipped: [] }
}

/** The reports of the scenarios that did not pass, and then one table of all. */
export function markdownOfSuite({ scenarios, notRun, skipped }: SuiteReport): string {
  const rows = scenarios.map(it => [
    describeResult(it.outcome ?? 'unknown'),
    it.name ?? it.title,
    durationText(it.elapsedMs),
    it.headline.second,
  ])
  const counts = (['met', 'missed', 'unknown'] as const).map(
    outcome => `${scenarios.filter(it => it.outcome === outcome).length} ${resultNames[outcome]}`,
  )
  if (skipped.length > 0) counts.push(`${skipped.length} skipped`)
  for (const { name, reason } of skipped) rows.push(['skipped', name, '', reason])
  const summary = [
    '# Summary',
    `**${[...counts, ...(notRun.length === 0 ? [] : [`${notRun.length} not run`])].join(', ')}.**`,
    table(['result', 'scenario', 'time', 'reason'], [...rows, ...notRun.map(name => ['not run', name, '', ''])]),
  ]
  return [...scenarios.filter(it => it.outcome !== 'met').map(markdownOf), `${summary.join('\n\n')}\n`].join('\n')
}
