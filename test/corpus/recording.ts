import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { brotliCompress, brotliDecompressSync, constants } from 'node:zlib'
import { listOffsets } from '../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { offsetFetch } from '../../broker-core/kafka/protocol/messages/09-offset-fetch.ts'
import { describeGroups } from '../../broker-core/kafka/protocol/messages/15-describe-groups.ts'
import { listGroups } from '../../broker-core/kafka/protocol/messages/16-list-groups.ts'
import { describeConfigs } from '../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { describeProducers } from '../../broker-core/kafka/protocol/messages/61-describe-producers.ts'
import { describeTransactions } from '../../broker-core/kafka/protocol/messages/65-describe-transactions.ts'
import { listTransactions } from '../../broker-core/kafka/protocol/messages/66-list-transactions.ts'
import { consumerGroupDescribe } from '../../broker-core/kafka/protocol/messages/69-consumer-group-describe.ts'
import type { ResponseOf } from '../../broker-core/kafka/protocol/api.ts'
import type { ConnectionEnd } from '../../broker-core/kafka/wire/inbound-connection.ts'
import { projectFolder } from '../helpers/project/source-files.ts'

/** The parts of the cluster state. Each is stored as a response of this API and version. */
export const stateParts = {
  metadata: { api: metadata, version: 12 },
  startOffsets: { api: listOffsets, version: 9 },
  stableOffsets: { api: listOffsets, version: 9 },
  endOffsets: { api: listOffsets, version: 9 },
  groups: { api: listGroups, version: 5 },
  committedOffsets: { api: offsetFetch, version: 9 },
  members: { api: describeGroups, version: 5 },
  consumerGroups: { api: consumerGroupDescribe, version: 0 },
  configs: { api: describeConfigs, version: 4 },
  producers: { api: describeProducers, version: 0 },
  transactionalIds: { api: listTransactions, version: 1 },
  transactions: { api: describeTransactions, version: 0 },
} as const

export type StatePart = keyof typeof stateParts
export type ClusterState = { [Part in StatePart]: ResponseOf<(typeof stateParts)[Part]['api']> }

/** A line of an application's own log, about a record of the topic `orders`. */
export interface ProcessingStep {
  /** Numbers the processes of a recording. */
  readonly instance: number
  /** The group id, or `noGroup`. */
  readonly group: string
  readonly step: 'started' | 'finished' | 'failed'
  readonly partition: number
  readonly offset: number
}

export const noGroup = '-'

/** Frames are in hex, without their size and with a correlation id of 0, so that repeated ones compress well. */
export type RecordedEvent =
  | readonly [kind: 'request' | 'response', connection: number, frame: string]
  | readonly [kind: 'close', connection: number, end: ConnectionEnd]
  | readonly [kind: 'state', part: StatePart, frame: string]
  | readonly [kind: 'batches', topic: string, partition: number, bytes: string]
  /** The state is complete. This happens once a second. */
  | readonly [kind: 'poll']
  | readonly [kind: 'phase', name: string]
  | readonly [kind: 'processing', step: ProcessingStep]
  /** A line that an application or its library has logged about an incident. */
  | readonly [kind: 'log', message: string]
  | readonly [kind: 'exit', instance: number]
  /** The histories of the records are judged here. It directly follows a poll. */
  | readonly [kind: 'checkpoint', name: string]

/** Everything that one broker saw. Each event has the time since the previous one; the first has the time since 1970. */
export type Recording = readonly (readonly [delayMs: number, event: RecordedEvent])[]

export const storedRecordings = join(projectFolder, 'test', 'corpus', 'recordings')

export const recordingPath = (folder: string, name: string): string => join(folder, `${name}.json.br`)

export const readRecording = (folder: string, name: string): Recording =>
  JSON.parse(brotliDecompressSync(readFileSync(recordingPath(folder, name))).toString()) as Recording

export const compressRecording = (recording: Recording): Promise<Buffer> =>
  promisify(brotliCompress)(JSON.stringify(recording), { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } })

export const toHex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')
export const fromHex = (hex: string): Uint8Array => Buffer.from(hex, 'hex')
