// A coordinator keeps its state in an internal topic, such as `__consumer_offsets`. A shard runs the coordinator's state machine for
// one partition of that topic: a Command produces Facts, which change the State and are written to the partition, and Effects, which
// are work outside of the state. This file opens and closes shards as leadership changes, and routes each request to its shard.
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { FactLog, PartitionLeadership } from '../ports.ts'
import type { Machine, RefusalOf, Ticket } from './machine.ts'
import { Shard, type ShardLimits, type ShardPorts } from './shard.ts'

interface ShardsOptions<State, Command, Fact, Effect> {
  /** Creates the state machine of one partition. */
  readonly machine: (partition: number, leaderEpoch: number) => Machine<State, Command, Fact, Effect>
  readonly ports: ShardPorts
  /** Returns the partition of a key, such as a group id (INT-02), or undefined while the internal topic does not exist. */
  readonly partitionOf: (key: string) => number | undefined
  /** Carries out an effect, once the facts of its command are committed. */
  readonly perform: (effect: Effect, shard: Shard<State, Command, Fact, Effect>) => void
  readonly limits?: ShardLimits
}

/** The shards of the partitions that this broker leads. */
export class Shards<State, Command, Fact, Effect> implements PartitionLeadership {
  readonly #options: ShardsOptions<State, Command, Fact, Effect>
  readonly #shards = new Map<number, Shard<State, Command, Fact, Effect>>()

  constructor(options: ShardsOptions<State, Command, Fact, Effect>) {
    this.#options = options
  }

  /** Called when this broker becomes a partition's leader. Replaces the shard of an earlier epoch, and loads the state from `log`. */
  elected(log: FactLog): void {
    const existing = this.#shards.get(log.partition)
    if (existing !== undefined && existing.leaderEpoch >= log.leaderEpoch) return
    existing?.close('NOT_COORDINATOR')
    const { machine: createMachine, ports, perform, limits } = this.#options
    const shard: Shard<State, Command, Fact, Effect> = new Shard(createMachine(log.partition, log.leaderEpoch), log, ports, {
      perform: effect => perform(effect, shard),
      ...(limits === undefined ? {} : { limits }),
    })
    this.#shards.set(log.partition, shard)
    shard.load()
  }

  /** Called when this broker stops leading a partition. A call for an outdated epoch is ignored. */
  resigned(partition: number, leaderEpoch: number): void {
    const shard = this.#shards.get(partition)
    if (shard === undefined || shard.leaderEpoch > leaderEpoch) return
    this.#shards.delete(partition)
    shard.close('NOT_COORDINATOR')
  }

  /**
   * Sends a command to the shard of `key`, and resolves with its response. The command carries a ticket, which is the id by which the
   * state machine addresses that response.
   */
  ask<Value>(key: string, createCommand: (ticket: Ticket<Value>) => Command, toErrorResponse: RefusalOf<Value>): Promise<Value> {
    const shardOrError = this.#findShardOrError(key)
    if (typeof shardOrError === 'string') return Promise.resolve(toErrorResponse(shardOrError))
    return shardOrError.ask(createCommand, toErrorResponse)
  }

  /** Reads the state of the shard of `key`, without changing it. */
  query<Value>(key: string, read: (state: State, nowMs: number) => Value, toErrorResponse: RefusalOf<Value>): Promise<Value> {
    const shardOrError = this.#findShardOrError(key)
    if (typeof shardOrError === 'string') return Promise.resolve(toErrorResponse(shardOrError))
    return shardOrError.query(read, toErrorResponse)
  }

  shard(partition: number): Shard<State, Command, Fact, Effect> | undefined {
    return this.#shards.get(partition)
  }

  all(): readonly Shard<State, Command, Fact, Effect>[] {
    return [...this.#shards.values()]
  }

  close(): void {
    for (const shard of this.#shards.values()) shard.close('NOT_COORDINATOR')
    this.#shards.clear()
  }

  /**
   * Returns NOT_COORDINATOR if another broker leads the partition, and also if the internal topic does not exist yet. That error makes
   * clients send FindCoordinator again, which creates the topic.
   */
  #findShardOrError(key: string): Shard<State, Command, Fact, Effect> | KafkaErrorName {
    const partition = this.#options.partitionOf(key)
    if (partition === undefined) return 'NOT_COORDINATOR'
    return this.#shards.get(partition) ?? 'NOT_COORDINATOR'
  }
}
