import type { UsualTypes, WriteWarning } from '../../../src-main/contract/views/records.ts'
import { isTemplate, type ProduceForm, withEncoding, withText } from './produce-form.ts'
import { texts } from './texts.ts'
import { type TypeMismatch, valueWarning } from './value-warning.ts'

/**
 * Chooses the message above the Produce form. Warnings come from two sources: the form's own checks, such as a JSON field with an
 * unusual type, and the write check in the main process. A warning may come with a fix. For example, for plain text in an Avro
 * topic, the write check offers an encoding, which becomes an "Encode as …" button.
 */

const words = texts.sentence

/** What the page says above the form. Only a warning has a headline. */
export type ProduceSentence = { readonly note: string; readonly mismatch?: TypeMismatch } & (
  | { readonly tone: 'good' }
  | { readonly tone: 'warn'; readonly main: string; readonly rest: string }
)

/** Replaces the bytes of a header name that are not valid UTF-8. */
const replacementCharacter = '\uFFFD'

export const manySentence: ProduceSentence = { tone: 'good', note: words.many }
export const loadingSentence: ProduceSentence = { tone: 'good', note: words.loading }

/** Says why the record cannot be sent. If it can, warns about what is unusual. */
export function recordSentence(
  form: ProduceForm,
  problem: string | undefined,
  usualTypes: UsualTypes | undefined,
): ProduceSentence {
  if (problem !== undefined) return { tone: 'warn', main: words.notReady, rest: '', note: problem }
  if (form.headers.some(({ name }) => name.includes(replacementCharacter))) return { tone: 'warn', ...texts.warnings.headerName }
  const warning = isTemplate(form, form.value) ? undefined : valueWarning(form.value, usualTypes)
  if (warning !== undefined) return { tone: 'warn', ...warning }
  return { tone: 'good', note: words.howToSend }
}

type RecordDescription = ProduceSentence & {
  readonly fix: { readonly label: string; readonly form: ProduceForm } | undefined
  /** Whether there is a warning, so that the button says Send anyway. */
  readonly isWarned: boolean
}

/** Adds the warnings of the write check. The form's own warning is more specific, so it stays unless the check offers an encoding. */
export function describeRecord(
  sentence: ProduceSentence,
  form: ProduceForm,
  warnings: readonly WriteWarning[],
): RecordDescription {
  const warningWithOffer = warnings.find(({ offer }) => offer !== undefined)
  const warning = warningWithOffer ?? (sentence.tone === 'good' ? warnings[0] : undefined)
  if (warning === undefined) {
    const conversion = sentence.mismatch?.fix
    const fix = conversion && { label: conversion.label, form: { ...form, value: withText(form.value, conversion.text) } }
    return { ...sentence, fix, isWarned: fix !== undefined || warnings.length > 0 }
  }
  const { part, offer } = warning
  const fix = offer && { label: texts.encodeAs(offer.name), form: { ...form, [part]: withEncoding(form[part], offer.encoding) } }
  return { tone: 'warn', ...texts.warnings.misfit(part), note: warnings.map(it => it.text).join(' '), fix, isWarned: true }
}
