import { useEffect, useMemo, useRef } from 'react'
import { isObject } from '../../../src-main/shared/json/is-object.ts'
import { draftCharsMax } from '../../../src-main/contract/limits.ts'
import { bridge } from '../../bridge/bridge.ts'
import { emptyProduceForm, type ProduceForm } from './produce-form.ts'

const writeAfterMs = 500

/** Undefined if the topic has no draft, or one that this version cannot show. */
export async function readStoredDraft(connection: string, topic: string, signal: AbortSignal): Promise<ProduceForm | undefined> {
  const draft: unknown = JSON.parse((await bridge.call('drafts.read', { connection, topic }, signal)) ?? 'null')
  if (!isObject(draft) || !Array.isArray(draft['headers'])) return undefined
  const form: ProduceForm = { ...emptyProduceForm, ...draft }
  return [form.key, form.value, ...form.headers.map(it => it.value)].every(it => typeof it.text === 'string') ? form : undefined
}

/** Stores the form shortly after each change, and when the page closes. Undefined leaves the stored draft alone. */
export function useStoredDraft(
  connection: string,
  topic: string,
  form: ProduceForm | undefined,
): { readonly isTooLarge: boolean; readonly forget: () => void } {
  const text = useMemo(() => (form === undefined ? undefined : JSON.stringify(form)), [form])
  const isTooLarge = (text?.length ?? 0) > draftCharsMax
  const draft = isTooLarge ? null : text
  const flush = useRef<() => void>(undefined)
  useEffect(() => {
    if (draft === undefined) return undefined
    flush.current = () => {
      flush.current = undefined
      writeDraft(connection, topic, draft)
    }
    const timer = setTimeout(() => flush.current?.(), writeAfterMs)
    return () => clearTimeout(timer)
  }, [connection, topic, draft])
  useEffect(() => {
    const onLeave = () => flush.current?.()
    addEventListener('pagehide', onLeave)
    return () => {
      removeEventListener('pagehide', onLeave)
      onLeave()
    }
  }, [])
  const forget = () => {
    flush.current = undefined
    writeDraft(connection, topic, null)
  }
  return { isTooLarge, forget }
}

const writeDraft = (connection: string, topic: string, draft: string | null): void =>
  void bridge.call('drafts.write', { connection, topic, draft }).catch(() => undefined)
