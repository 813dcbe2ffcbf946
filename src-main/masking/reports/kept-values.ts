import type { MaskReport } from '../../contract/slice-contents.ts'

/** Returns the field of a progress report with the values that `keepSafe` leaves unmasked, or no field if there are none. */
export function describeKeptValues(reports: readonly MaskReport[] = []) {
  const keptValues = reports.flatMap(({ topic, safeValues = [] }) => (safeValues.length === 0 ? [] : [{ topic, safeValues }]))
  return keptValues.length === 0 ? {} : { keptValues }
}
