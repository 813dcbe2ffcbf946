// A lab teaches Kafka with an experiment on a practice cluster: the user predicts the outcome, and then watches it run. A run is drawn as a
// sequence diagram with a lane for each actor, such as a producer or a broker. Records and partitions are drawn as small boxes, the tiles.
import type { LocalBrokerState } from './local-cluster.ts'

/** The cluster that labs run on. It is separate from others, and only runs while a lab is open. */
export interface PracticeClusterView {
  readonly state: 'off' | 'starting' | 'ready' | 'failed'
  readonly bootstrap: string | null
  readonly brokers: readonly { readonly brokerId: number; readonly state: LocalBrokerState }[]
  readonly failure: string | null
}

/** A question about Kafka that is answered by an experiment on real brokers. The texts may use terms from the glossary. */
export interface ExperimentView {
  /** Identifies the experiment in the URL of its page. */
  readonly name: string
  readonly area: ExperimentArea
  readonly title: string
  readonly question: string
  /** The predictions to choose from. The outcome of a run names the correct one. */
  readonly choices: readonly { readonly id: string; readonly text: string }[]
  /** The participants, in the order of their lanes. */
  readonly actors: readonly string[]
  /** The first variant is run first. Where that makes sense, it has Kafka's defaults. */
  readonly variants: readonly ExperimentVariant[]
  /** The explanation that applies to all variants. */
  readonly why: string
}

interface ExperimentVariant {
  readonly title: string
  /** The settings that decide the outcome, with Kafka's defaults where these differ. */
  readonly setting: string
  /** Why this variant ends as it does. */
  readonly why: string
}

/** The chapters, in the suggested reading order. */
export type ExperimentArea = 'logs' | 'delivery' | 'replication' | 'consumers' | 'transactions' | 'cleaning' | 'queues'

/** The events of a run. The last one is the outcome. */
export type ExperimentItem =
  | ({ readonly kind: 'step' } & ExperimentStep & { /** Milliseconds since the start of the run. */ readonly atMs: number })
  | ({ readonly kind: 'outcome' } & ExperimentOutcome)

/** An action of an actor, or a message from one actor to another. */
export interface ExperimentStep {
  readonly actor: string
  readonly to?: string
  readonly text: string
  readonly tone?: 'good' | 'warn' | 'bad'
  /** True if the message never arrived. */
  readonly isLost?: boolean
  /** True if the actor goes down with this step, false if it comes back. */
  readonly isDown?: boolean
  /** A record that these actors get with this step, drawn as a tile in each of their lanes. The first passes it on to the others. */
  readonly stored?: { readonly actors: readonly string[]; readonly record: string; readonly position?: LabPosition | undefined }
  /** The state after this step. Missing if it has not changed. */
  readonly picture?: Picture
  /** The id of the connection through which the UI can open this step's records, until the next run starts. */
  readonly connection?: string | undefined
}

/** A drawing of the cluster's state as rows of tiles, such as partitions with their records, or members with their partitions. */
export type Picture = readonly PictureRow[]

interface PictureRow {
  readonly label: string
  readonly tiles: readonly PictureTile[]
  /** Text beside the label, such as `leader`. */
  readonly note?: string
  readonly isDown?: boolean
}

export interface PictureTile {
  readonly text: string
  /** Tiles with the same colour belong together. Missing for a plain tile. */
  readonly colour?: number
  /** Highlights the tile. `note` explains why. */
  readonly tone?: 'good' | 'warn' | 'bad'
  readonly note?: string
  /** Set if the tile is a record in the log of the practice cluster. */
  readonly record?: LabRecord
  /** Set instead of `record` if the experiment knows only where the record is. */
  readonly position?: LabPosition
}

export interface LabPosition {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** Needed if a later leader may reuse the offset. */
  readonly leaderEpoch?: number
}

/** The position of a record in the log, and the metadata of its batch. */
export interface LabRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
  readonly leaderEpoch: number
  /** Null if the producer was neither idempotent nor transactional. */
  readonly producer: { readonly id: number; readonly epoch: number; readonly sequence: number } | null
  /** The state of its transaction, `none` without one. */
  readonly transaction: 'none' | 'open' | 'committed' | 'aborted' | 'unknown'
  readonly isMarker: boolean
}

export interface ExperimentOutcome {
  /** The id of the correct prediction. */
  readonly choice: string
  /** The measured result, in one or two sentences. */
  readonly text: string
}
