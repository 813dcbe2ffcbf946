import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { shareFetch } from '../../../../broker-core/kafka/protocol/messages/78-share-fetch.ts'
import { shareAcknowledge } from '../../../../broker-core/kafka/protocol/messages/79-share-acknowledge.ts'
import { batchBaseOffset, batchLastOffset } from '../../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../../broker-core/kafka/records/batch-iterator.ts'
import { createBrokerRequester } from '../../clients/broker-requests.ts'
import type { Step } from './table.ts'

export interface Place {
  readonly port: number
  readonly group: string
  readonly topicId: string
}

type Options = Step['options']
type Fetched = ResponseOf<typeof shareFetch>['responses'][number]['partitions'][number]

const unknownTopicId = 'dW5rbm93bi10b3BpYy1pZA'
const types: Readonly<Record<string, number>> = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 }
const listOf = (text = ''): string[] => text.split(',').filter(part => part !== '')

/** A member on a connection of its own. It counts its session's epochs, and checks nothing. */
export class Member {
  readonly #talk = createBrokerRequester()
  readonly #place: Place
  readonly #id: string
  #epoch = 0

  constructor(place: Place, name: string) {
    this.#place = place
    this.#id = Buffer.from(name.padEnd(16, '-')).toString('base64url')
  }

  async fetch(options: Options, waitMs: number): Promise<string> {
    const head = this.#head(options)
    const request = {
      ...head,
      maxWaitMs: Number(options['wait'] ?? waitMs),
      minBytes: Number(options['min-bytes'] ?? 1),
      maxBytes: Number(options['max-bytes'] ?? 1_000_000),
      maxRecords: Number(options['max'] ?? 500),
      batchSize: Number(options['batch'] ?? 500),
      shareAcquireMode: Number(options['mode'] ?? 0),
      topics: this.#topics(options, listOf(options['add'] ?? (head.shareSessionEpoch === 0 ? '0' : ''))),
      forgottenTopicsData: listOf(options['forget']).map(it => ({ topicId: this.#place.topicId, partitions: [Number(it)] })),
    }
    const answer = await this.#talk.call(this.#place.port, shareFetch, request, Number(options['v'] ?? 2))
    const partitions = answer.responses.flatMap(topic => topic.partitions).map(it => fetchedText(it))
    return this.#conclude(head.shareSessionEpoch, answer, partitions, options)
  }

  async acknowledge(options: Options): Promise<string> {
    const request = { ...this.#head(options), topics: this.#topics(options, listOf(options['add'])) }
    const answer = await this.#talk.call(this.#place.port, shareAcknowledge, request, Number(options['v'] ?? 2))
    const partitions = answer.responses.flatMap(topic => topic.partitions)
    const texts = partitions.map(it => `p${it.partitionIndex} ${errorName(it.errorCode)}`)
    return this.#conclude(request.shareSessionEpoch, answer, texts, options)
  }

  async disconnect(): Promise<void> {
    const connection = await this.#talk.connection(this.#place.port)
    connection.close()
    await connection.closed
  }

  close(): void {
    this.#talk.close()
  }

  #head(options: Options) {
    const orNull = (text: string) => (text === 'null' ? null : text)
    return {
      groupId: orNull(options['group'] ?? this.#place.group),
      memberId: orNull(options['member'] ?? this.#id),
      shareSessionEpoch: Number(options['epoch'] ?? this.#epoch),
      isRenewAck: options['renew'] === 'true',
    }
  }

  #topics(options: Options, added: readonly string[]) {
    const acknowledged = Object.keys(options).flatMap(name => /^p(-?\d+)$/.exec(name)?.[1] ?? [])
    const partitions = [...new Set([...added, ...acknowledged])].map(index => ({
      partitionIndex: Number(index),
      acknowledgementBatches: listOf(options[`p${index}`]).map(batchOf),
    }))
    const topicId = options['topic'] === 'unknown' ? unknownTopicId : this.#place.topicId
    return partitions.length === 0 ? [] : [{ topicId, partitions }]
  }

  #conclude(epoch: number, answer: { errorCode: number; acquisitionLockTimeoutMs: number }, texts: string[], options: Options) {
    if (answer.errorCode !== 0) return errorName(answer.errorCode)
    this.#epoch = epoch + 1
    const lock = options['show'] === 'lock' ? ` (lock ${answer.acquisitionLockTimeoutMs})` : ''
    return (texts.sort().join('; ') || 'no partitions') + lock
  }
}

function batchOf(text: string) {
  const [range = '', names = ''] = text.split(':')
  const [firstOffset = 0, lastOffset = firstOffset] = range.split('..').map(Number)
  const acknowledgeTypes = names === '' ? [] : names.split('+').map(name => types[name] ?? Number(name))
  return { firstOffset, lastOffset, acknowledgeTypes }
}

const rangeText = (first: number, last: number): string => (first === last ? `${first}` : `${first}..${last}`)

function fetchedText(partition: Fetched): string {
  const acquired = partition.acquiredRecords.map(it => `${rangeText(it.firstOffset, it.lastOffset)}#${it.deliveryCount}`)
  const batches = [...batchesIn(Buffer.concat(partition.records?.chunks ?? []))]
  const [first, last] = [batches[0], batches.at(-1)]
  return [
    `p${partition.partitionIndex}`,
    ...(partition.errorCode === 0 ? [] : [errorName(partition.errorCode)]),
    ...(partition.acknowledgeErrorCode === 0 ? [] : [`ack ${errorName(partition.acknowledgeErrorCode)}`]),
    ...(acquired.length === 0 ? [] : ['got', ...acquired]),
    ...(first && last ? [`in ${rangeText(batchBaseOffset(first, 0), batchLastOffset(last, 0))}`] : []),
  ].join(' ')
}
