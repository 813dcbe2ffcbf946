// The React contexts that connect the list of records with what surrounds it: the time histogram, and the inspector of the selected record.
import { createContext, type RefObject } from 'react'

/** The times of the rows on screen, and their order. */
export interface TimesInView {
  readonly fromMs: number
  readonly toMs: number
  readonly isNewestFirst: boolean
}

/** The width available to the rows, excluding the histogram and the inspector. */
export const ListWidth = createContext(0)

/** Reports the visible time range to the histogram, or null while the list is empty. */
export const ReportTimesInView = createContext<(times: TimesInView | null) => void>(() => undefined)

/** Selects the row above (-1) or below (1) the selected one. */
export type StepRow = (step: -1 | 1) => void

/** The list stores its `StepRow` in this ref, for the inspector's previous and next buttons. */
export const RowStepper = createContext<RefObject<StepRow | null> | null>(null)
