import type { ReactNode, ComponentType } from 'react'
import { ChevronLeft } from 'lucide-react'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Bar, Grow } from '../../widgets/layout/layout.tsx'
import styles from './list-of-labs.module.css'
import { texts } from './texts.ts'

/** An interactive lab, which has its own page component. */
export interface InteractiveLab {
  /** Also used in the URL: `#/labs/NAME`. */
  readonly name: string
  readonly title: string
  /** The question that the lab answers. */
  readonly answers: string
  /** A 64×36 icon for the lab list. */
  readonly drawing: ReactNode
  readonly content: ComponentType
}

/** The toolbar above a lab: a link back to the list, the lab's position in it, and the lab's own controls. */
export const LabBar = ({ breadcrumb, children }: { readonly breadcrumb: string; readonly children: ReactNode }) => (
  <Bar isOpen>
    <Button tone="quiet" className={styles.back} onClick={() => openPage({ kind: 'labs' })}>
      <ChevronLeft aria-hidden />
      {texts.all}
    </Button>
    <span className="muted cut">{breadcrumb}</span>
    <Grow />
    {children}
  </Bar>
)
