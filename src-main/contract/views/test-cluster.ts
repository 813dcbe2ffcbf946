// The results of the calls with which an application's tests inspect their test cluster.
import type { PublicFinding } from './findings.ts'

/** Keys and values are strings in the encoding of the request. */
export interface TopicRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
  readonly key: string | null
  readonly value: string | null
  readonly headers: readonly { readonly key: string; readonly value: string | null }[]
  /** With `valueSchema`: the full name of the value's Avro type or Protobuf message, or the title of its JSON Schema if it has one. */
  readonly valueType?: string
}

export interface TopicDefinition {
  readonly name: string
  readonly partitions: number
  readonly replicationFactor: number
  /** Only those that are set on the topic itself. */
  readonly configs: Readonly<Record<string, string>>
}

export interface RecordPosition {
  readonly partition: number
  readonly offset: number
}

export interface MemberAssignment {
  readonly memberId: string
  readonly clientId: string
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[]
}

export interface FindingsReport {
  readonly findings: readonly PublicFinding[]
  /** The findings as `brokerbench doctor` prints them. Empty if there are none. */
  readonly text: string
}

/** A bundle is a file with the cluster's records. It is saved after a failed test, so that it can be opened in the app. */
export interface SavedBundle {
  /** Null if there is no topic, or if the bundle could not be written. */
  readonly path: string | null
  /** What to print for a failed test: the findings, and the command that opens the bundle or the reason why there is none. */
  readonly text: string
}
