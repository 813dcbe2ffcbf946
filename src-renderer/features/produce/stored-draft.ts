// Saves the form of the Produce page as a draft, one per topic, so that unsent input is still there when the user comes back.
import { useEffect, useMemo, useRef } from 'react'
import { isObject } from '../../../src-main/shared/json/is-object.ts'
import { draftCharsMax } from '../../../src-main/contract/limits.ts'
import { bridge } from '../../bridge/bridge.ts'
import { emptyProduceForm, type ProduceForm } from './produce-form.ts'

const writeDelayMs = 500

/** Undefined if the topic has no draft, or one that this version cannot show. */
export async function readStoredDraft(connection: string, topic: string, signal: AbortSignal): Promise<ProduceForm | undefined> {
  const draft: unknown = JSON.parse((await bridge.call('drafts.read', { connection, topic }, signal)) ?? 'null')
  if (!isObject(draft) || !Array.isArray(draft['headers'])) return undefined
  const form: ProduceForm = { ...emptyProduceForm, ...draft }
  const recordParts = [form.key, form.value, ...form.headers.map(it => it.value)]
  return recordParts.every(it => typeof it.text === 'string') ? form : undefined
}

/**
 * Stores the form shortly after each change, and when the page closes. While `form` is undefined, the stored draft is left alone.
 * `forget` deletes the stored draft.
 */
export function useStoredDraft(
  connection: string,
  topic: string,
  form: ProduceForm | undefined,
): { readonly isTooLarge: boolean; readonly forget: () => void } {
  const text = useMemo(() => (form === undefined ? undefined : JSON.stringify(form)), [form])
  const isTooLarge = (text?.length ?? 0) > draftCharsMax
  // If the form is too large to store, the outdated draft is deleted instead.
  const draft = isTooLarge ? null : text
  // Writes the latest change. It is unset while there is nothing to write.
  const pendingWrite = useRef<() => void>(undefined)
  useEffect(() => {
    if (draft === undefined) return undefined
    pendingWrite.current = () => {
      pendingWrite.current = undefined
      writeDraft(connection, topic, draft)
    }
    const timer = setTimeout(() => pendingWrite.current?.(), writeDelayMs)
    return () => clearTimeout(timer)
  }, [connection, topic, draft])
  useEffect(() => {
    const onLeave = () => pendingWrite.current?.()
    addEventListener('pagehide', onLeave)
    return () => {
      removeEventListener('pagehide', onLeave)
      onLeave()
    }
  }, [])
  const forget = () => {
    pendingWrite.current = undefined
    writeDraft(connection, topic, null)
  }
  return { isTooLarge, forget }
}

/** A `draft` of null deletes the stored one. Errors are ignored. */
const writeDraft = (connection: string, topic: string, draft: string | null): void =>
  void bridge.call('drafts.write', { connection, topic, draft }).catch(() => undefined)
