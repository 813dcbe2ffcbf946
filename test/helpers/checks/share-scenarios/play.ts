import { randomUUID } from 'node:crypto'
import { steadyEnv, steadyPause } from '../../waiting/steady-env.ts'
import { Member } from './member.ts'
import { Stage } from './stage.ts'
import type { Scenario, Step } from './table.ts'

/** What the scenarios need of a single broker, be it Kafka or ours. */
export const brokerProperties = {
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.assignment.interval.ms': '0',
  'share.coordinator.state.topic.num.partitions': '1',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'log.cleaner.backoff.ms': '200',
}

export interface Playing {
  readonly port: number
  /** Only determines how long a step waits, so that a slow machine gives the same results. */
  readonly expected: (step: Step) => string
  /** How long a fetch waits that is expected to get nothing. */
  readonly idleMs: number
  /** Of the topic and the group. */
  readonly name?: string
  /** Runs while the members are still connected. */
  readonly beforeLeaving?: () => Promise<void>
}

const patienceMs = 10_000
const { clock } = steadyEnv()

/** The result of each step. */
export async function play(scenario: Pick<Scenario, 'steps'>, playing: Playing): Promise<Map<Step, string>> {
  const player = new Player(playing)
  const answers = new Map<Step, string>()
  try {
    for (const step of scenario.steps) answers.set(step, (await player.take(step).catch(failureText)) ?? '')
    return answers
  } finally {
    await playing.beforeLeaving?.()
    player.close()
  }
}

const failureText = (error: unknown): string => `failed: ${error instanceof Error ? error.message : String(error)}`

class Player {
  readonly #playing: Playing
  readonly #stage: Stage
  readonly #members = new Map<string, Member>()
  readonly #waiting = new Map<string, Promise<string>>()

  constructor(playing: Playing) {
    this.#playing = playing
    this.#stage = new Stage(playing.port, playing.name ?? `queue-${randomUUID()}`)
  }

  async take(step: Step): Promise<string | void> {
    const [first = '', ...rest] = step.words
    if (first.length === 1) return await this.#takeAsMember(first, step)
    const stage = this.#stage
    const numbers = rest.map(Number)
    const [number = 0] = numbers
    const actions: Record<string, () => Promise<string | void>> = {
      given: () => this.#prepare(step),
      found: () => stage.find(),
      join: () => stage.join(),
      leave: () => stage.leave(),
      configure: () => stage.reconfigure(step.options),
      'add-partitions': () => stage.addPartitions(number),
      write: () => stage.write(numbers, step.options),
      begin: () => stage.writeInTransaction(number),
      commit: () => stage.endTransaction(true),
      abort: () => stage.endTransaction(false),
      compacted: () => stage.untilCompacted(number),
      'delete-records': () => stage.deleteRecords(number),
      'delete-topic': () => stage.deleteTopic(),
      'alter-offset': () => stage.alterOffset(number),
      lag: () => this.#settled(step, () => stage.lag().catch(failureText)),
      pause: () => steadyPause(number),
    }
    return await (actions[first] ?? unknownStep)()
  }

  close(): void {
    for (const one of [this.#stage, ...this.#members.values()]) one.close()
  }

  async #prepare({ words, options }: Step): Promise<void> {
    const { partitions = '1', ...settings } = { 'share.auto.offset.reset': 'earliest', ...options } as Step['options']
    const only = (ofGroup: boolean) =>
      Object.fromEntries(Object.entries(settings).filter(([name]) => name.startsWith('share.') === ofGroup))
    await this.#stage.create(Number(partitions), only(true), only(false))
    if (!words.includes('unjoined')) await this.#stage.join()
  }

  async #takeAsMember(name: string, step: Step): Promise<string | void> {
    const member = this.#members.get(name) ?? new Member(this.#stage, name)
    this.#members.set(name, member)
    const waitMs = this.#playing.expected(step).includes('got') ? patienceMs : this.#playing.idleMs
    const fetch = () => member.fetch(step.options, waitMs)
    const actions: Record<string, () => Promise<string | void>> = {
      fetch,
      polls: () => this.#settled(step, fetch),
      waits: async () => void this.#waiting.set(name, member.fetch(step.options, patienceMs).catch(failureText)),
      wakes: async () => await this.#waiting.get(name),
      ack: () => member.acknowledge(step.options),
      disconnects: () => member.disconnect(),
    }
    return await (actions[step.words[1] ?? ''] ?? unknownStep)()
  }

  /** Waits for work that a broker does after it has responded. */
  async #settled(step: Step, ask: () => Promise<string>): Promise<string> {
    const expected = this.#playing.expected(step)
    if (expected === '') return await steadyPause(this.#playing.idleMs).then(ask)
    const deadlineMs = clock.monotonicMs() + patienceMs
    let answer = await ask()
    while (answer !== expected && !answer.includes('got') && clock.monotonicMs() < deadlineMs)
      answer = await steadyPause(10).then(ask)
    return answer
  }
}

const unknownStep = () => Promise.reject(new Error('the table has no such step'))
