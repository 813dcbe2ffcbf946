// Chooses the message above the Produce form. Warnings come from two sources:
// - The form's own checks, for example for a JSON field whose type differs from that in other records.
// - The *write check* in the main process, which compares the record with the topic's usual format.
import type { Failure } from '../../../src-main/contract/failure.ts'
import type { UsualTypes, WriteVerdict, WriteWarning } from '../../../src-main/contract/views/records.ts'
import { describeFailure } from '../../../src-main/shared/wording/failure-text.ts'
import { isTemplate, type ProduceForm } from './produce-form.ts'
import { withText } from './fields/part-field.ts'
import { texts } from './texts.ts'
import { type TypeMismatch, valueWarning } from './value-warning.ts'

const words = texts.status

/**
 * What the page says above the form. Every status has a `note`. A warning also has a headline in two parts, such as "The value may not fit
 * this topic." (`main`) and "Its consumers may fail." (`rest`). `mismatch` is set if the warning is about the type of a JSON field.
 */
export type FormStatus = { readonly note: string; readonly mismatch?: TypeMismatch } & (
  | { readonly tone: 'good' }
  | { readonly tone: 'warn' | 'bad'; readonly main: string; readonly rest: string }
)

/** A header name contains this character if its original bytes were not valid UTF-8. */
const replacementCharacter = '\uFFFD'

/** The status of a form with a template, which generates many records. */
export const templateStatus: FormStatus = { tone: 'good', note: words.many }
export const loadingStatus: FormStatus = { tone: 'good', note: words.loading }

/** Shows `problem` if the record cannot be sent. Otherwise warns about oddities, such as a field whose type differs from other records. */
export function findRecordStatus(form: ProduceForm, problem: string | undefined, usualTypes: UsualTypes | undefined): FormStatus {
  if (problem !== undefined) return { tone: 'warn', main: words.notReady, rest: '', note: problem }
  if (form.headers.some(({ name }) => name.includes(replacementCharacter))) return { tone: 'warn', ...texts.warnings.headerName }
  const warning = isTemplate(form, form.value) ? undefined : valueWarning(form.value, usualTypes)
  if (warning !== undefined) return { tone: 'warn', ...warning }
  return { tone: 'good', note: '' }
}

/** A button that changes the form to resolve a warning. */
export interface FormFix {
  readonly label: string
  readonly form: ProduceForm
}

type CheckedStatus = FormStatus & {
  readonly fix: FormFix | undefined
  /** Turns the Send button into Send anyway. */
  readonly hasWarning: boolean
}

/** Combines the form's own `status` with the `verdict` of the write check. The form's own warning is more specific, and comes first. */
export function addWriteWarnings(status: FormStatus, form: ProduceForm, verdict: WriteVerdict | undefined): CheckedStatus {
  const warnings = verdict?.warnings ?? []
  const [firstWarning] = warnings
  const warningTexts = warnings.map(it => it.text)
  const fix = findConversionFix(status.mismatch, form)
  const hasWarning = fix !== undefined || firstWarning !== undefined
  // Sending confirms all warnings, so all must be visible.
  if (status.tone === 'warn') return { ...status, note: [status.note, ...warningTexts].join(' '), fix, hasWarning }
  if (firstWarning !== undefined) {
    return { tone: 'warn', ...chooseHeadline(firstWarning), note: warningTexts.join(' '), fix, hasWarning }
  }
  const notes = [verdict?.encodedAs && words.encodedAs(verdict.encodedAs), verdict?.schemaNote].filter(it => it !== undefined)
  return { ...status, note: notes.length > 0 ? notes.join(' ') : status.note, fix, hasWarning }
}

function chooseHeadline({ part, missesKey }: WriteWarning): { readonly main: string; readonly rest: string } {
  if (part === 'timestamp') return texts.warnings.expired
  return missesKey ? texts.warnings.missesKey : texts.warnings.misfit(part)
}

/** Shows why the record in the form was not sent, until the user changes it. */
export function addSendFailure(status: CheckedStatus, failure: Failure | undefined): CheckedStatus {
  if (failure === undefined) return status
  return { ...status, tone: 'bad', main: words.failed, rest: '', note: describeFailure(failure) }
}

/** Offers to convert a JSON field to its usual type, for example `"12"` to `12`. */
function findConversionFix(mismatch: TypeMismatch | undefined, form: ProduceForm): FormFix | undefined {
  const conversion = mismatch?.fix
  return conversion && { label: conversion.label, form: { ...form, value: withText(form.value, conversion.text) } }
}
