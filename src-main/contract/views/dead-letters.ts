import type { DamageSummary } from './search.ts'

export type LetterWriter = 'Spring' | 'Spring Cloud Stream' | 'Kafka Connect' | 'Kafka Streams' | 'Share group'

/** Where a record failed, as the headers of its letter say. Null: they do not say. */
export interface LetterOrigin {
  readonly topic: string | null
  readonly partition: number | null
  readonly offset: number | null
}

/** What letters have in common that failed for the same reason, in the same application and topic. */
export interface LetterCause {
  readonly id: string
  readonly writer: LetterWriter
  /** The class of the innermost exception. Empty if there is none. */
  readonly exception: string
  /** Its message, with `…` in place of numbers and ids. */
  readonly message: string
  readonly topic: string | null
  /** The group, or the connector. */
  readonly reader: string | null
}

/** The id of the cause that takes all letters for which there is no room in the list of causes. */
export const otherCauses = 'others'

export interface LetterRow {
  /** `partition:offset:checksum`. Another record at the same offset has another id. */
  readonly id: string
  readonly partition: number
  readonly offset: number
  readonly atMs: number
  readonly cause: string
  readonly origin: LetterOrigin
  /** The beginnings of their texts. */
  readonly key: string | null
  readonly value: string | null
}

/** The next part of a reading. Causes and letters are those that were found since the part before. */
export interface LettersPart {
  readonly causes: readonly LetterCause[]
  readonly letters: readonly LetterRow[]
  readonly offsetsDone: number
  readonly offsetsTotal: number
  /** Only in the last part. */
  readonly end?: LettersEnd
}

export interface LettersEnd {
  /** Records without the headers of a dead letter. */
  readonly others: number
  readonly damaged: DamageSummary | null
  /** Names the partitions that cannot be read at present. */
  readonly unreadable: string | null
  /** The number of offsets before those that were read, and the `before` that reads them. */
  readonly olderOffsets: number
  readonly older: readonly { readonly partition: number; readonly offset: number }[]
}

export interface LetterDetail {
  readonly message: string
  readonly trace: string | null
  readonly facts: readonly (readonly [name: string, text: string])[]
  /** `same` has the key and value of the letter. `gone` includes an offset that now has another record. */
  readonly original: 'same' | 'there' | 'gone' | 'unknown'
  /** Which of the two is sent back. Null: the letter does not hold the record, and the original cannot be read. */
  readonly sends: 'letter' | 'original' | null
  /** The names of the headers that are not sent back. */
  readonly errorHeaders: readonly string[]
}

/** `perhaps`: it was handed to the cluster, which has not answered. */
export type SentState = 'sent' | 'perhaps'

export interface SentLetters {
  readonly state: SentState
  readonly atMs: number
  readonly to: string
  readonly letters: readonly string[]
}

/** Why a letter is not sent. `elsewhere`: the target has it, but this computer does not remember sending it. */
export type LeftOut =
  | SentState
  | 'elsewhere'
  | 'letter-gone'
  | 'original-gone'
  | 'no-origin'
  | 'no-topic'
  | 'no-partition'
  | 'internal'
  | 'same-topic'

export interface SendingPlan {
  readonly targets: readonly { readonly topic: string; readonly letters: number }[]
  readonly leftOut: Readonly<Partial<Record<LeftOut, number>>>
  /** Letters of share groups whose original is gone, and its headers with it. */
  readonly withoutHeaders: number
  /** Says for each target that could not be searched completely for these letters, why not. */
  readonly unchecked: readonly string[]
}

export interface SendingProgress extends Pick<SendingPlan, 'leftOut'> {
  readonly sent: number
}
