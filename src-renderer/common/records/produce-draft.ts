import { create } from 'zustand'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { Envelope, ProtobufMessage } from '../../../src-main/contract/envelope.ts'

/** A record that the user is composing. */
export interface ProduceDraft {
  /** Null lets the key determine the partition. */
  readonly partition: number | null
  /** Null sends no key. */
  readonly key: DraftText | null
  /** Null sends a tombstone. */
  readonly value: DraftText | null
  readonly headers: readonly { readonly name: string; readonly value: DraftText | null }[]
}

export interface DraftText {
  readonly encoding: 'text' | 'json' | 'hex' | 'base64'
  readonly text: string
  /** The same content in a form that is easier to edit. Unless the user changes it, `text` is sent. */
  readonly edited?: EditedText
  /** Why the decoded text is not offered. It completes "…because". */
  readonly whyBytes?: string
}

export interface EditedText {
  readonly encoding: NonNullable<InputOf<'records.produce'>['key']>['encoding']
  readonly text: string
  /** The name of the local schema for the encoding `schema`, or of the custom decoder for `custom`. */
  readonly schema?: string
  /** For the encoding `registry`. */
  readonly subject?: string
  /** For a subject with a Protobuf schema. */
  readonly message?: ProtobufMessage
  /** The original's framing and schema. */
  readonly envelope?: Envelope
}

/** Drafts waiting for their Produce page. When there are more, the oldest is dropped. */
const draftsMax = 8

export const useProduceDrafts = create<{ readonly drafts: ReadonlyMap<string, ProduceDraft> }>(() => ({ drafts: new Map() }))

const keyOf = (connection: string, topic: string): string => `${connection} ${topic}`

/** Hands a draft to the Produce page of the topic. */
export function setProduceDraft(connection: string, topic: string, draft: ProduceDraft): void {
  useProduceDrafts.setState(({ drafts }) => {
    const key = keyOf(connection, topic)
    const others = [...drafts].filter(([known]) => known !== key)
    return { drafts: new Map([...others, [key, draft] as const].slice(-draftsMax)) }
  })
}

/** Returns and removes the topic's pending draft. */
export function takeProduceDraft(connection: string, topic: string): ProduceDraft | undefined {
  const key = keyOf(connection, topic)
  const draft = useProduceDrafts.getState().drafts.get(key)
  if (draft !== undefined)
    useProduceDrafts.setState(({ drafts }) => ({ drafts: new Map([...drafts].filter(([known]) => known !== key)) }))
  return draft
}

/** Re-renders when a draft arrives for the topic. */
export const useProduceDraft = (connection: string, topic: string): ProduceDraft | undefined =>
  useProduceDrafts(state => state.drafts.get(keyOf(connection, topic)))
