// Links the inspector's two views of a key or value: the decoded text and the hex dump. When the user chooses a field in one view,
// the same field is highlighted in the other.
import { useCallback, useRef, useState } from 'react'
import { bridge } from '../../bridge/bridge.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { FieldLocation } from '../../../src-main/contract/views/records.ts'
import type { DecoderChoice } from '../../common/decoders/decoder-choice.ts'
import type { RecordId } from '../../common/records/compare-pair.ts'
import type { PartName } from '../../common/records/read-part.ts'

/** A field that was chosen in the text or by its bytes. Both views highlight it. */
export interface ChosenField {
  readonly field: FieldLocation
  readonly origin: 'text' | 'bytes'
}

export interface FieldLink {
  readonly chosen: ChosenField | undefined
  /** Why the field could not be determined. Undefined before the first lookup. */
  readonly reason: string | undefined
  /** Chooses the field at this offset in the text. */
  readonly chooseChar: (char: number) => void
  /** Chooses the field at these bytes, given the positions of the first and the last one. */
  readonly chooseBytes: (from: number, to: number) => void
}

/** The key or value that both views show, and how it is decoded. */
export interface LinkedPart {
  readonly record: RecordId
  readonly part: PartName
  readonly decoder: DecoderChoice
}

/** The result of a lookup. `key` identifies the `LinkedPart` that it belongs to. */
type FoundField = Pick<FieldLink, 'chosen' | 'reason'> & { readonly key: string }

/** Calls the main process to find the field at a position. A new request cancels the previous one. */
export function useFieldLink({ record, part, decoder }: LinkedPart): FieldLink {
  const key = JSON.stringify([record, part, decoder])
  const [found, setFound] = useState<FoundField>({ key, chosen: undefined, reason: undefined })
  const inFlight = useRef<AbortController | undefined>(undefined)
  const lookUp = useCallback(
    async (at: InputOf<'records.field'>['at'], origin: ChosenField['origin']) => {
      inFlight.current?.abort()
      const abort = new AbortController()
      inFlight.current = abort
      try {
        const { field, reason } = await bridge.call('records.field', { ...record, part, decoder, at }, abort.signal)
        if (abort.signal.aborted) return
        setFound({ key, chosen: field === null ? undefined : { field, origin }, reason: reason ?? undefined })
      } catch {
        // The record was deleted, or the request was superseded. The hex pane shows its own error.
      }
    },
    // oxlint-disable-next-line react-hooks/exhaustive-deps -- `key` stands for record, part and decoder
    [key],
  )
  // A result for another record, part or decoder is ignored.
  const isCurrent = found.key === key
  return {
    chosen: isCurrent ? found.chosen : undefined,
    reason: isCurrent ? found.reason : undefined,
    chooseChar: useCallback((char: number) => void lookUp({ char }, 'text'), [lookUp]),
    chooseBytes: useCallback((from: number, to: number) => void lookUp({ from, to }, 'bytes'), [lookUp]),
  }
}
