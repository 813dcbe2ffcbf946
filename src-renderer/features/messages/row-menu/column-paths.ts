import { formatPath } from '../../../../src-main/shared/fields/field-path.ts'
import { listFieldPaths } from '../../../../src-main/shared/fields/field-sample.ts'
import { stepsAt } from '../../../../src-main/shared/json/json-position.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'

/** The most paths that are offered. */
const pathsMax = 24

/** The paths that can become columns: fields of the JSON value, as far as it is loaded and with outer ones first, and headers. */
export function columnPaths({ value, headers }: RecordRow): string[] {
  const fields = listFieldPaths(value?.text ?? '').toSorted((a, b) => a.steps.length - b.steps.length)
  const paths = [...fields.map(({ steps }) => formatPath(steps)), ...headers.map(({ name }) => `header:${name}`)]
  return [...new Set(paths)].slice(0, pathsMax)
}

/** Returns the path of the field at a position in JSON text, which may be truncated. Undefined outside of any field. */
export const pathAt = (text: string, position: number): string | undefined => formatPath(stepsAt(text, position)) || undefined
