// The Keys view lists the latest value of each key in a topic. This file builds its request, and runs the stream that reads the topic.
import { useMemo, useCallback, useEffect, useState } from 'react'
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import { useDecoderChoices } from '../../../common/decoders/decoder-choice.ts'
import type { KeyMoments } from '../../../navigation/topic-address.ts'
import type { ReadContext } from '../reading/read-context.ts'
import type { ScanFilter } from '../../../common/query-box/query-draft.ts'
import type { ExportRequest } from '../transfer/file-export.tsx'
import type { KeyQuery } from './use-key-rows.ts'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { KeysProgress } from '../../../../src-main/contract/views/keys.ts'
import { useStream } from '../../../bridge/use-stream.ts'

export type Isolation = ReadContext['isolation']

/** What is read for a table of keys. */
export type KeysRequest = InputOf<'keys.read'> &
  Pick<ReadContext, 'isolation' | 'keyDecoder' | 'valueDecoder'> &
  Pick<KeysRequestInput, 'filter'>

export interface KeysRequestInput {
  readonly connection: string
  readonly topic: string
  /** `at` is the point in time to show, and `since` an earlier one to compare it with. */
  readonly moments: KeyMoments
  readonly isolation: Isolation
  readonly filter: ScanFilter | null
}

/** Builds the request. The object is stable until one of its fields changes. */
export function useKeysRequest({ connection, topic, moments, isolation, filter }: KeysRequestInput): KeysRequest {
  const [{ key: keyDecoder, value: valueDecoder }] = useDecoderChoices(connection, topic)
  // `moments` may be a new object with the same content, so the memo depends on its JSON.
  const momentsJson = JSON.stringify(moments)
  return useMemo((): KeysRequest => {
    const { at = { kind: 'now' }, since = null } = JSON.parse(momentsJson) as KeyMoments
    return { connection, topic, isolation, keyDecoder, valueDecoder, filter, at, since }
  }, [connection, topic, isolation, keyDecoder, valueDecoder, filter, momentsJson])
}

/** Builds the request that exports the keys which the list shows. */
export function toExportRequest(
  { at, since, ...request }: KeysRequest,
  { find, caseSensitive, states }: Pick<KeyQuery, 'find' | 'caseSensitive' | 'states'>,
): ExportRequest {
  return {
    ...request,
    keys: { find, caseSensitive, states, ...(at === undefined ? {} : { at }), ...(since === undefined ? {} : { since }) },
  }
}

/** Converts the request into the context that a row's menu needs. */
export const toReadContext = ({ connection, topic, isolation, keyDecoder, valueDecoder }: KeysRequest): ReadContext => ({
  connection,
  topic,
  isolation,
  keyDecoder,
  valueDecoder,
  partitions: null,
  start: { kind: 'newest' },
  untilMs: null,
})

export interface ReadingKeys {
  /** Null until the topic is opened. */
  readonly progress: KeysProgress | null
  readonly failure: Failure | undefined
  readonly isCancelled: boolean
  readonly cancel: () => void
  readonly readAgain: () => void
}

type KeysInput = InputOf<'keys.read'>

/** Reads a topic's keys, and starts over when the request changes. */
export function useReadingKeys(request: KeysInput): ReadingKeys {
  const [progress, setProgress] = useState<KeysProgress | null>(null)
  const [cancelledRequest, setCancelledRequest] = useState<KeysInput | null>(null)
  const [isRestarting, setRestarting] = useState(false)
  const isCancelled = cancelledRequest === request
  // A null input closes the stream.
  const input = isCancelled || isRestarting ? null : request
  const resetProgress = () => setProgress(null)
  // The stream stays open while its tab is hidden, so that a long topic is not read again.
  const { failure } = useStream('keys.read', input, setProgress, resetProgress, { whileHidden: true })
  // To read again, the stream is closed for one render and then reopened with the same request.
  useEffect(() => {
    if (isRestarting) setRestarting(false)
  }, [isRestarting])
  const readAgain = useCallback(() => {
    setCancelledRequest(null)
    setRestarting(true)
  }, [])
  return { progress: isCancelled ? null : progress, failure, isCancelled, cancel: () => setCancelledRequest(request), readAgain }
}
