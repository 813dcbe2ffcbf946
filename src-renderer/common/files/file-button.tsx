import { useRef, type ReactNode } from 'react'
import { Button } from '../../widgets/controls/button.tsx'

interface FileButtonProps {
  /** The accessible name of the file input. */
  readonly label: string
  readonly accept?: string
  readonly disabled?: boolean
  readonly onFile: (file: File) => void
  readonly children: ReactNode
}

/** A button that opens the system's file picker. */
export function FileButton({ label, accept, disabled = false, onFile, children }: FileButtonProps) {
  const input = useRef<HTMLInputElement>(null)
  return (
    <>
      <Button disabled={disabled} onClick={() => input.current?.click()}>
        {children}
      </Button>
      <input
        ref={input}
        type="file"
        hidden
        aria-label={label}
        accept={accept}
        onChange={event => {
          const [chosen] = event.target.files ?? []
          // Otherwise the same file could not be chosen twice.
          event.target.value = ''
          if (chosen !== undefined) onFile(chosen)
        }}
      />
    </>
  )
}
