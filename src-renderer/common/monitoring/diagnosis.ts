// Hooks for the diagnosis of a cluster: its current findings, such as a stuck group or an offline partition, and a verdict on its
// health. The shell subscribes once and fills a store, from which the other hooks read.
import { useEffect, useRef, useState } from 'react'
import { create } from 'zustand'
import type { DiagnosisUpdate, Finding } from '../../../src-main/contract/views/findings.ts'
import { useStream } from '../../bridge/use-stream.ts'

/** The Overview page lists at most this many findings about groups. The Groups page gets its findings from the group list. */
const groupFindingsMax = 100

/** `keys` only serves to merge an update into the previous findings. */
type ShownDiagnosis = Omit<DiagnosisUpdate, 'keys'>

const useDiagnoses = create<Readonly<Record<string, ShownDiagnosis | undefined>>>(() => ({}))

/**
 * Streams the diagnosis, with a limited number of findings about groups. An update either has all findings, or only the changed ones
 * together with the `keys` of all. The callback always gets the full list, in which unchanged findings are the same objects as before.
 */
export function useDiagnosisStream(
  connection: string | null,
  maxGroupFindings: number,
  onDiagnosis: (diagnosis: ShownDiagnosis) => void,
): void {
  const findings = useRef<readonly Finding[]>([])
  const earlier = useRef<readonly Finding[]>([])
  useStream(
    'findings.watch',
    connection === null ? null : { connection, groupFindingsMax: maxGroupFindings },
    ({ keys, ...update }) => {
      findings.current = keys === undefined ? update.findings : mergeFindings(findings.current, update.findings, keys)
      earlier.current = update.earlier ?? (keys === undefined ? [] : earlier.current)
      onDiagnosis({ ...update, findings: findings.current, earlier: earlier.current })
    },
  )
}

/** Applies an update, in which `keys` lists all current findings in order. Returns the previous array if nothing has changed. */
function mergeFindings(
  previousFindings: readonly Finding[],
  changedFindings: readonly Finding[],
  keys: readonly string[],
): readonly Finding[] {
  const hasSameKeys =
    previousFindings.length === keys.length && previousFindings.every((finding, index) => finding.key === keys[index])
  if (changedFindings.length === 0 && hasSameKeys) return previousFindings
  const byKey = new Map([...previousFindings, ...changedFindings].map(it => [it.key, it]))
  return keys.flatMap(key => byKey.get(key) ?? [])
}

/** The shell calls this once for each cluster on screen, so that the whole UI shows the same findings at the same time. */
export function useDiagnosisSubscription(connection: string): void {
  useDiagnosisStream(connection, groupFindingsMax, diagnosis => useDiagnoses.setState({ [connection]: diagnosis }))
  useEffect(() => () => useDiagnoses.setState({ [connection]: undefined }), [connection])
}

/** The diagnosis, as of its last change. Undefined until loaded, and while no page of the cluster is on screen. */
export const useDiagnosis = (connection: string | null): ShownDiagnosis | undefined => useDiagnosisSelector(connection, it => it)

/**
 * For pages that show the findings of any group. It opens a stream of its own if the shared diagnosis omits some findings.
 * Undefined until loaded.
 */
export function useAllFindings(connection: string): readonly Finding[] | undefined {
  const sharedDiagnosis = useDiagnosis(connection)
  const [allFindings, setAllFindings] = useState<readonly Finding[]>()
  const isLimited = sharedDiagnosis?.omitted !== undefined
  useDiagnosisStream(isLimited ? connection : null, Number.MAX_SAFE_INTEGER, ({ findings }) => setAllFindings(findings))
  return isLimited ? allFindings : sharedDiagnosis?.findings
}

/** The most severe matching finding. Causes no re-render while nothing matches. */
export const useFinding = (connection: string | null, matches: (finding: Finding) => boolean): Finding | undefined =>
  useDiagnosisSelector(connection, it => it?.findings.find(matches))

/** Selects a value from the diagnosis, so that the component re-renders only when that value changes. */
export const useDiagnosisSelector = <T>(connection: string | null, pick: (diagnosis: ShownDiagnosis | undefined) => T): T =>
  useDiagnoses(diagnoses => pick(diagnoses[connection ?? '']))

/** Whether the cluster has no active controller. In that case, the last reported rates and broker roles are outdated. */
export const useHasNoController = (connection: string | null): boolean =>
  useDiagnosisSelector(connection, it => it?.verdict?.finding?.id === 'no-controller')
