import type { ComponentType, ReactNode } from 'react'

/** A lab with a page of its own. */
export interface LabWithPage {
  /** Also used in the URL: `#/labs/NAME`. */
  readonly name: string
  readonly title: string
  /** The question that the lab answers. */
  readonly answers: string
  /** A small drawing for the list, 64 by 36. */
  readonly drawing: ReactNode
  readonly content: ComponentType
}
