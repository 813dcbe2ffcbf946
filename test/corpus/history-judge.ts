import type { Situation } from './application.ts'
import { type Fate, findFate, isCommitted, isRunning } from './processing-log.ts'
import { noGroup } from './recording.ts'
import type { Checkpoint, ExplainedRecord } from './replay/checkpoint.ts'

/** The README explains them. */
export const rules = ['false-green', 'accusation', 'not-green', 'wrong-fix', 'cause-missing', 'contradiction'] as const
type Rule = (typeof rules)[number]

export type Labels = Omit<Situation, 'run'>

interface JudgedHeadline {
  readonly checkpoint: string
  readonly record: ExplainedRecord
  /** One for each group of the situation. */
  readonly fates: readonly Fate[]
}

export interface Score {
  readonly headlines: number
  readonly unknown: number
  readonly violations: readonly (JudgedHeadline & { readonly rule: Rule })[]
  readonly keyHeadlines: readonly JudgedHeadline[]
}

const unknownShareMax = 0.1

const formatFix = ({ headline: { fix } }: ExplainedRecord): string => [fix?.text, fix?.setting].filter(Boolean).join(' ')

export function describeHeadline({ checkpoint, record, fates }: JudgedHeadline): string {
  const { tone, main, rest, fix } = record.headline
  const position = `${record.topic}-${record.partition} @ ${record.offset}`
  return `${position} (${fates.join(', ')}) at "${checkpoint}": [${tone}] ${main} ${rest}${fix === null ? '' : ` Fix: ${formatFix(record)}`}`
}

/** Throws if the recording does not show the situation, because it could then pass without testing anything. */
export function judgeHistories(situation: Labels, checkpoints: readonly Checkpoint[]): Score {
  const { name, groups, keyRecord } = situation
  const keyCheckpoints = [...(keyRecord.alsoAt ?? []), checkpoints.at(-1)?.name]
  const judged = checkpoints.flatMap(checkpoint =>
    checkpoint.histories.map(record => {
      const fates = groups.map(group => findFate(checkpoint.truth, { ...record, group }))
      const isKey = record.partition === 0 && record.offset === keyRecord.offset && keyCheckpoints.includes(checkpoint.name)
      const broken = findBrokenRules(situation, checkpoint, record, fates)
      if (isKey && !statesCause(situation, record)) broken.push('cause-missing')
      return { headline: { checkpoint: checkpoint.name, record, fates }, isKey, broken }
    }),
  )
  const keyHeadlines = judged.filter(it => it.isKey).map(it => it.headline)
  if (keyHeadlines.length !== keyCheckpoints.length) throw new Error(`A checkpoint of ${name} lacks the key record.`)
  const fate = keyHeadlines.at(-1)?.fates[0]
  if (fate !== keyRecord.fate) throw new Error(`The key record of ${name} is ${fate}, not ${keyRecord.fate}. Record it again.`)
  return {
    headlines: judged.length,
    unknown: judged.filter(it => isUnknown(it.headline.record)).length,
    violations: judged.flatMap(({ headline, broken }) => broken.map(rule => ({ ...headline, rule }))),
    keyHeadlines,
  }
}

export const isUnknownRare = (scores: readonly Pick<Score, 'headlines' | 'unknown'>[]): boolean =>
  scores.reduce((sum, it) => sum + it.unknown, 0) <= unknownShareMax * scores.reduce((sum, it) => sum + it.headlines, 0)

function findBrokenRules(situation: Labels, checkpoint: Checkpoint, record: ExplainedRecord, fates: readonly Fate[]): Rule[] {
  const { groups, isCorrect, forbiddenAdvice, undecidedFrom = Infinity } = situation
  const { truth } = checkpoint
  const { tone } = record.headline
  const hasCommitted = (group: string) => isCommitted(truth, { ...record, group })
  const mayBeGreen = fates.every(it => it === 'processed') && groups.every(it => it === noGroup || hasCommitted(it))
  const isDecided = record.offset < undecidedFrom
  const mustBeGreen = isCorrect && isDecided && mayBeGreen && groups.every(it => hasCommitted(it) && isRunning(truth, it))
  const isBlameless = isCorrect && fates.every(it => it === 'processed' || it === 'waiting')
  const broken: Rule[] = []
  if (tone === 'good' && !mayBeGreen) broken.push('false-green')
  if (isBlameless && (tone === 'warn' || tone === 'bad')) broken.push('accusation')
  else if (mustBeGreen && tone !== 'good') broken.push('not-green')
  if (forbiddenAdvice.test(formatFix(record))) broken.push('wrong-fix')
  if (tone === 'good' && isBlamed(checkpoint, record)) broken.push('contradiction')
  return broken
}

function statesCause({ keyRecord: { explainedBy, falseClaim } }: Labels, record: ExplainedRecord): boolean {
  const statement = `${record.headline.main} ${record.headline.rest}`
  return explainedBy.every(it => it.test(`${statement} ${formatFix(record)}`)) && falseClaim?.test(statement) !== true
}

const isBlamed = ({ blamed }: Checkpoint, { topic, partition, offset }: ExplainedRecord): boolean =>
  blamed.some(it => it.topic === topic && it.partition === partition && it.offset === offset)

function isUnknown({ headline, groups }: ExplainedRecord): boolean {
  const outcome = groups.find(it => it.group === headline.group)?.outcome
  const hedges = /^unknown|possibly (delivered|received|fetched)|may or may not/i
  return outcome === 'unknown' || outcome === 'committed' || hedges.test(`${headline.main} ${headline.rest}`)
}
