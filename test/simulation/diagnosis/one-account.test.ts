// For random incidents and moments of connecting, every surface tells the truth about a group, within the certainty that it states.
import { expect, it } from 'vitest'
import { bulk } from '../../helpers/project/bulk.ts'
import { seededRandom } from '../../helpers/simulation/sim-random.ts'
import { type Account, certainties, surfaces, toClusterApi } from './group-surfaces.ts'
import {
  evictedAfter,
  expiredAfter,
  type Incident,
  incidentKinds,
  type IncidentStage,
  resetAfter,
  simulateIncident,
  topic,
} from './incident-stage.ts'

const firstSeed = Number(process.env['INCIDENT_FROM'] ?? 0)
const seedCount = Number(process.env['INCIDENT_SEEDS'] ?? bulk(4, 27))
/** Three commit intervals: a backlog shows only with the second commit after its start. */
const toleranceSeconds = 15

interface Truth {
  readonly state: Account['state']
  readonly since?: number
  readonly partition?: number
}

function findTruth({ kind, startsAt, partition }: Incident, asksAt: number): Truth {
  if (kind === 'poison') return { state: 'stuck', since: startsAt, partition }
  if (kind === 'reset') return { state: 'stuck', since: startsAt + resetAfter, partition }
  // A crashed consumer counts as stuck for as long as an evicted one may take to return.
  const mayReturn = kind === 'crash' && asksAt < startsAt + expiredAfter + evictedAfter
  if (kind === 'evicted' || mayReturn) return { state: 'stuck', since: startsAt }
  if (kind === 'outage' || kind === 'crash') return { state: 'stopped', since: startsAt }
  if (kind === 'hot-key') return { state: 'behind', since: startsAt, partition }
  return kind === 'slow' ? { state: 'behind', since: startsAt } : { state: 'fine' }
}

function drawCase(seed: number) {
  const random = seededRandom(seed)
  const kind = incidentKinds[seed % incidentKinds.length]!
  const incident: Incident = { kind, startsAt: 40 + random.integer(40), partition: random.integer(3) }
  const crashDelay = seed % 2 === 0 ? expiredAfter : expiredAfter + evictedAfter
  const delay = { evicted: evictedAfter - 60, crash: crashDelay, reset: resetAfter, 'rare-commits': 180 }[kind as string] ?? 0
  const duration = kind === 'evicted' || kind === 'rare-commits' ? 600 : 180
  const asksAt = incident.startsAt + delay + 60 + random.integer(duration)
  // Before its second commit, nothing tells a group that commits rarely from a stuck one.
  const connectsFrom = kind === 'rare-commits' ? 35 : 5
  return { seed, kind, incident, asksAt, earlyConnectsAt: connectsFrom + random.integer(asksAt - 20 - connectsFrom) }
}

function expectTruth(account: Account, truth: Truth, { toSecond }: IncidentStage, label: string): void {
  const { certainty, state, text, since } = account
  if (certainty === 'unjudged') return
  expect.soft(state, `${label}: ${text}`).toBe(truth.state)
  if (truth.partition !== undefined)
    expect.soft([...new Set(text.match(/orders-\d/g))], `${label}: ${text}`).toEqual([`${topic}-${truth.partition}`])
  if (since === undefined || truth.since === undefined) return
  const errorSeconds = toSecond(since.ms) - truth.since
  expect.soft(errorSeconds, `${label}: start`).toBeGreaterThan(-toleranceSeconds)
  if (!since.isBound) expect.soft(errorSeconds, `${label}: start`).toBeLessThan(toleranceSeconds)
}

const cases = Array.from({ length: seedCount }, (_, index) => drawCase(firstSeed + index))

it.each(cases)('seed $seed: $kind', ({ incident, asksAt, earlyConnectsAt }) =>
  simulateIncident(incident, async stage => {
    const truth = findTruth(incident, asksAt)
    await stage.sleepUntil(earlyConnectsAt)
    await stage.connect(async early => {
      const watcher = toClusterApi(early)
      // Keeps the connection sampled, as the Overview does.
      for (let second = earlyConnectsAt; second < asksAt; second += 10) {
        const findings = await watcher.call('findings.recent', {})
        if (truth.state === 'fine') expect.soft(findings.map(it => it.sentence)).toEqual([])
        await stage.sleepUntil(Math.min(asksAt, second + 10))
      }
      for (const [name, ask] of Object.entries(surfaces))
        await stage.connect(async latecomer => {
          const late = await ask(toClusterApi(latecomer), stage)
          const watched = await ask(watcher, stage)
          expectTruth(late, truth, stage, `${name}, late`)
          expectTruth(watched, truth, stage, `${name}, watched`)
          // Record timestamps prove nothing, so they raise no finding, and doctor's exit status stays 0.
          if (truth.state !== 'fine') expect.soft(late.certainty, `${name}, late`).toBe('unconfirmed')
          const rank = (account: Account) => certainties.indexOf(account.certainty)
          expect.soft(rank(watched), `${name}: watching knows as much`).toBeGreaterThanOrEqual(rank(late))
          if (late.since !== undefined && watched.since?.isBound !== false)
            expect.soft(watched.since?.ms, `${name}: watching dates it as early`).toBeLessThanOrEqual(late.since.ms)
        })
    })
  }),
)
