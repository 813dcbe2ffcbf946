// A dry run for the form that creates a topic. Once the user has stopped typing, the cluster validates the form without creating anything,
// and the brokers of each partition are planned.
import { useState, useEffect } from 'react'
import { bridge, failureOf } from '../../../bridge/bridge.ts'
import { buildCreateInput, errorsFromFailure, hasErrors, type CreateForm, type FormErrors, noErrors } from './create-form.ts'

const debounceMs = 350

export interface CreationPreview {
  /** The form as JSON, so that responses for an earlier form can be ignored. */
  readonly key: string
  /** The cluster's objections, by field. */
  readonly errors: FormErrors
  /** The broker ids for each partition, or null if no layout could be planned. */
  readonly replicas: readonly (readonly number[])[] | null
}

const noPreview: CreationPreview = { key: '', errors: noErrors, replicas: null }

/** Returns an empty preview until the cluster has responded to the current form. A form with `localErrors` is not sent. */
export function useCreationPreview(connection: string, form: CreateForm, localErrors: FormErrors): CreationPreview {
  const key = hasErrors(localErrors) ? noPreview.key : JSON.stringify(form)
  const [preview, setPreview] = useState(noPreview)
  useEffect(() => {
    if (key === noPreview.key) return undefined
    const abort = new AbortController()
    const load = async () => {
      const sentForm = JSON.parse(key) as CreateForm
      const response = await requestPreview(connection, sentForm, abort.signal)
      if (!abort.signal.aborted) setPreview({ key, ...response })
    }
    const timer = setTimeout(() => void load(), debounceMs)
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [connection, key])
  return preview.key === key ? preview : noPreview
}

async function requestPreview(connection: string, form: CreateForm, signal: AbortSignal): Promise<Omit<CreationPreview, 'key'>> {
  const input = buildCreateInput(form)
  try {
    const request = { connection, topic: form.name, ...input, validateOnly: true }
    const { replicationFactor, partitionCount } = await bridge.call('topics.create', request, signal)
    // Older brokers do not report the replication factor that they would use, so no layout can be planned.
    if (replicationFactor < 1) return { errors: noErrors, replicas: null }
    const { replicas } = await bridge.call(
      'topics.planLayout',
      { connection, partitions: partitionCount, replicationFactor },
      signal,
    )
    return { errors: noErrors, replicas }
  } catch (error) {
    return { errors: errorsFromFailure(failureOf(error), form), replicas: null }
  }
}
