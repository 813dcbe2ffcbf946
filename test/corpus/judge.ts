import type { Finding } from '../../src-main/contract/views/findings.ts'
import type { BrokenApplication } from './application.ts'
import type { ReplayResult, Sighting } from './replay/replay.ts'

/** `explained`: the top finding states the cause. `wrong`: a finding blames something else. `missed`: neither. */
export type Outcome = 'explained' | 'missed' | 'wrong'

/** Findings about a client's settings or costs. They are true of many libraries' defaults, and do not claim to explain a failure. */
const advice = [
  'no-idempotence',
  'weak-acks',
  'uncompressed',
  'small-batches',
  'one-record-at-a-time',
  'commit-per-record',
  'eager-rebalances',
]

export const describeFinding = ({ level, id, sentence, evidence }: Finding): string => `${level} ${id}: ${sentence} ${evidence}`

export const describeSighting = ({ finding, phase, second }: Sighting): string =>
  `${second} s, ${phase}: ${describeFinding(finding)}`

export function findProblems({ sightings, single }: ReplayResult): string[] {
  const isProblem = ({ level }: Finding) => level === 'problem'
  return [
    ...sightings.filter(it => isProblem(it.finding)).map(describeSighting),
    ...single.filter(isProblem).map(it => `single call: ${describeFinding(it)}`),
  ]
}

/** A record that a problem names must not have a green history. */
export const findContradictions = ({ blamedHistories }: ReplayResult): string[] =>
  blamedHistories
    .filter(it => it.headline.tone === 'good')
    .map(({ topic, partition, offset, headline }) => `${topic}-${partition} @ ${offset}: ${headline.main} ${headline.rest}`)

export const acceptedOutcomes = ({ knownMiss }: BrokenApplication): Outcome[] =>
  knownMiss === undefined ? ['explained'] : ['explained', 'missed']

/** Judges the findings at the end of a recording. A problem with a wrong cause counts even if it has gone by then. */
export function judge(application: BrokenApplication, result: ReplayResult, call: 'last' | 'single'): Outcome {
  const explains = ({ id, sentence, evidence }: Finding) => application.explainedBy.test(`${id}: ${sentence} ${evidence}`)
  const isTrue = (it: Finding) => explains(it) || advice.includes(it.id) || application.symptoms?.includes(it.id) === true
  const [top] = result[call]
  const seen = call === 'last' ? result.sightings.map(it => it.finding) : result.single
  if (seen.some(it => it.level === 'problem' && !isTrue(it))) return 'wrong'
  if (top === undefined) return 'missed'
  if (explains(top)) return 'explained'
  return isTrue(top) ? 'missed' : 'wrong'
}
