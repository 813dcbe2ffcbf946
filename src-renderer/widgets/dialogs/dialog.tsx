import { type ReactNode, useRef } from 'react'
import { Dialog as Radix } from 'radix-ui'
import { X } from 'lucide-react'
import { IconButton } from '../controls/button.tsx'
import styles from './dialog.module.css'
import { texts } from '../texts.ts'
import { returnFocus } from '../input/focus.ts'

export interface DialogProps {
  readonly title: string
  readonly isOpen: boolean
  /** Called for Escape, the close button and a click outside. */
  readonly onClose: () => void
  readonly children: ReactNode
  /** The buttons, with the main one last. */
  readonly actions?: ReactNode
  /** A failure or a count, to the left of the buttons. */
  readonly note?: ReactNode
  readonly widthPx?: number
  /** If given, Enter in a field submits the dialog. */
  readonly onSubmit?: () => void
}

export function Dialog({ title, isOpen, onClose, children, actions, note, widthPx = 520, onSubmit }: DialogProps) {
  const opener = useRef<Element | null>(null)
  const content = (
    <>
      <div className={styles.body}>{children}</div>
      {(actions !== undefined || note !== undefined) && (
        <div className={styles.foot}>
          <div className="grow">{note}</div>
          {actions}
        </div>
      )}
    </>
  )
  return (
    <Radix.Root open={isOpen} onOpenChange={open => !open && onClose()}>
      <Radix.Portal>
        <Radix.Overlay className={styles.overlay} />
        <Radix.Content
          className={styles.dialog}
          aria-describedby={undefined}
          style={{ '--dialog-width': `${widthPx}px` } as React.CSSProperties}
          onOpenAutoFocus={event => {
            opener.current = document.activeElement
            focusFirstField(event)
          }}
          onCloseAutoFocus={() => returnFocus(opener.current)}
        >
          <div className={styles.head}>
            <Radix.Title className="grow">{title}</Radix.Title>
            <Radix.Close asChild>
              <IconButton label={texts.close}>
                <X aria-hidden />
              </IconButton>
            </Radix.Close>
          </div>
          {onSubmit === undefined ? content : <Form onSubmit={onSubmit}>{content}</Form>}
        </Radix.Content>
      </Radix.Portal>
    </Radix.Root>
  )
}

/** Lets the user start typing immediately. Without a text field, the close button gets the focus. */
function focusFirstField(event: Event): void {
  const field = (event.target as HTMLElement).querySelector<HTMLElement>(
    'input:not([type=checkbox], [type=radio], :disabled), textarea:not(:disabled)',
  )
  if (field === null) return
  event.preventDefault()
  field.focus()
}

function Form({ onSubmit, children }: { readonly onSubmit: () => void; readonly children: ReactNode }) {
  return (
    <form
      style={{ display: 'contents' }}
      onSubmit={event => {
        event.preventDefault()
        onSubmit()
      }}
    >
      {children}
    </form>
  )
}
