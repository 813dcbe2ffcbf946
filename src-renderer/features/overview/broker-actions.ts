import type { CallName } from '../../../src-main/contract/contract.ts'
import type { LocalBrokerState } from '../../../src-main/contract/views/local-cluster.ts'
import { texts } from './broker-texts.ts'
import type { BrokerRow } from './broker-rows.ts'

const words = texts.brokerActions

type Broker = Pick<BrokerRow, 'brokerId' | 'leaderCount' | 'soleLeaderCount'> & {
  readonly local: Pick<NonNullable<BrokerRow['local']>, 'state' | 'isVoter'> | null
}

/** Describes the consequences of stopping or killing a local broker. */
export function describeStopEffects(verb: 'Stop' | 'Kill', broker: Broker, all: readonly Broker[]): readonly string[] {
  const crashNote = verb === 'Kill' ? [words.crash] : []
  const running = all.filter(it => it.local?.state === 'running')
  const others = running.filter(it => it.brokerId !== broker.brokerId)
  if (others.length === 0) return [...crashNote, words.lastOne, words.keepsData]
  const countVoters = (brokers: readonly Broker[]) => brokers.filter(it => it.local?.isVoter === true).length
  const isMajority = (brokers: readonly Broker[]) => countVoters(brokers) * 2 > countVoters(all)
  // New partition leaders can be elected only while a majority of the KRaft voters is running. A broker that is stopped hands over its
  // partitions first, so it still counts toward that majority. A killed one does not.
  const canElect = isMajority(verb === 'Stop' ? running : others)
  const quorumNote = isMajority(others) ? [] : [words.noMajority(countVoters(others), countVoters(all))]
  return [...crashNote, ...quorumNote, ...describeLeaderEffects(broker, canElect), words.keepsData]
}

/** `soleLeaderCount` counts the partitions that the broker leads without another in-sync replica to take over. */
function describeLeaderEffects({ leaderCount, soleLeaderCount }: Broker, canElect: boolean): string[] {
  if (leaderCount === null) return []
  const leaderlessCount = canElect ? (soleLeaderCount ?? 0) : leaderCount
  if (leaderlessCount === 0) return [words.leads(leaderCount)]
  return [canElect ? words.leadsAlone(leaderCount, leaderlessCount) : words.nobodyTakesOver(leaderCount)]
}

export type BrokerVerb = 'Start' | 'Stop' | 'Restart' | 'Kill'

export interface BrokerAction {
  readonly verb: BrokerVerb
  readonly call: Extract<CallName, 'local.startBroker' | 'local.stopBroker' | 'local.restartBroker' | 'local.killBroker'>
  readonly hint: string
}

/** The page that handles the command palette's broker actions. */
export const localOverview = { kind: 'overview', connection: 'local' } as const

const { hints, notNow } = texts.brokerActions

export const brokerActions: readonly BrokerAction[] = [
  { verb: 'Start', call: 'local.startBroker', hint: hints.Start },
  { verb: 'Stop', call: 'local.stopBroker', hint: hints.Stop },
  { verb: 'Restart', call: 'local.restartBroker', hint: hints.Restart },
  { verb: 'Kill', call: 'local.killBroker', hint: hints.Kill },
]

const verbsByState: Readonly<Record<LocalBrokerState, readonly BrokerVerb[]>> = {
  stopped: ['Start'],
  failed: ['Start'],
  starting: ['Stop', 'Kill'],
  running: ['Stop', 'Restart', 'Kill'],
  stopping: ['Kill'],
}

/** Returns why an action is currently unavailable, or undefined if it is available. */
export const unavailableReason = (verb: BrokerVerb, brokerId: number, state: LocalBrokerState): string | undefined =>
  verbsByState[state].includes(verb) ? undefined : notNow(brokerId, state)
