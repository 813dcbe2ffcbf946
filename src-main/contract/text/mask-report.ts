import type { MaskReport } from '../slice-contents.ts'
import { plural } from './numbers.ts'
import { formatList } from './lists.ts'

export interface ReportLine {
  readonly label: string
  readonly text: string
  readonly isWarning: boolean
}

const joinFields = (fields: readonly string[]): string => (fields.length <= 100 ? fields.join(', ') : formatList(fields, 100))

/** Describes what masking did to a topic, for the CLI and the UI. */
export function describeMasking({ masked, partlyMasked, kept, dropped, looksPrivate, warnings }: MaskReport): ReportLine[] {
  const line = (label: string, text: string, isWarning = false) => ({ label, text, isWarning })
  const whollyKept = kept.filter(field => !partlyMasked.includes(field))
  return [
    ...(masked.length === 0 ? [] : [line('masked', joinFields(masked))]),
    ...(partlyMasked.length === 0 ? [] : [line('partly kept', joinFields(partlyMasked))]),
    line('kept', joinFields(whollyKept) || (partlyMasked.length === 0 ? 'nothing' : 'nothing else')),
    ...dropped.map(it => line('dropped', `${plural(it.records, 'record')}, because ${it.reason}`, true)),
    ...looksPrivate.map(it => line('looks private', `${it.field}, because ${it.reason}`, true)),
    ...warnings.map(it => line('warning', it, true)),
  ]
}

export const formatMasking = (report: MaskReport): string[] => describeMasking(report).map(it => `  ${it.label}: ${it.text}`)
