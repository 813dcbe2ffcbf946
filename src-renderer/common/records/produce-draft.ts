// Lets other pages prefill the Produce page of a topic, for example to edit and resend an existing record.
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { Envelope, ProtobufMessage } from '../../../src-main/contract/envelope.ts'
import type { PartitionPosition } from '../../../src-main/contract/views/findings.ts'
import { openWithState } from '../../navigation/open-with-state.ts'
import { bindField, memoryField } from '../../tab-state/tab-state.ts'
import type { RecordId } from './compare-pair.ts'

/** A record that the user is composing. */
export interface ProduceDraft {
  /** Null lets the key determine the partition. */
  readonly partition: number | null
  /** Null sends no key. */
  readonly key: DraftText | null
  /** Null sends a tombstone. */
  readonly value: DraftText | null
  readonly headers: readonly { readonly name: string; readonly value: DraftText | null }[]
  readonly resendOf?: PartitionPosition
}

/** A key, a value or a header value. `text` represents its exact bytes in the given encoding. */
export interface DraftText {
  readonly encoding: 'text' | 'json' | 'hex' | 'base64'
  readonly text: string
  /** The same content in a form that is easier to edit, such as Avro decoded to JSON. Unless the user changes it, `text` is sent. */
  readonly edited?: EditedText
  /** Why the content can only be edited as raw bytes. The UI shows this after the word "because". */
  readonly whyBytes?: string
}

/** Decoded content, with everything that is needed to encode it again. */
export interface EditedText {
  readonly encoding: NonNullable<InputOf<'records.produce'>['key']>['encoding']
  readonly text: string
  /** The name of the local schema for the encoding `schema`, or of the custom decoder for `custom`. */
  readonly schema?: string
  /** The Schema Registry subject, for the encoding `registry`. */
  readonly subject?: string
  /** The message type, if the subject has a Protobuf schema. */
  readonly message?: ProtobufMessage
  /** How the original record was serialized: its schema, and its wire format, such as a magic byte and a schema id. */
  readonly envelope?: Envelope
}

/** The record that the tab's form is about to be filled with. */
export const recordToResendField = memoryField<ProduceDraft | null>('produce.recordToResend', null)

/** True once the tab's form is known to contain nothing that the user typed. */
export const isReplaceableField = memoryField('produce.isReplaceable', false)

export const openInProduce = ({ connection, topic, partition, offset }: RecordId, draft: ProduceDraft): void =>
  openWithState(
    { kind: 'produce', connection, topic },
    recordToResendField,
    { ...draft, resendOf: { topic, partition, offset } },
    scope => bindField(isReplaceableField, scope).get(),
  )
