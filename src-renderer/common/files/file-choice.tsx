import { FolderOpen } from 'lucide-react'
import { useState, type ReactNode } from 'react'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { failureOf } from '../../bridge/bridge.ts'
import { FailureText } from '../../widgets/display/states.tsx'
import { uploadFile } from './file-transfer.ts'
import { FileButton } from './file-button.tsx'
import styles from './file-choice.module.css'
import { texts } from '../texts.ts'

const words = texts.file

interface FileChoiceProps {
  readonly onPath: (path: string) => void
  /** The path input, for files that are already on the host that runs Brokerbench. */
  readonly children: ReactNode
}

/** Accepts a file from the system's file picker or by drag and drop. */
export function FileChoice({ onPath, children }: FileChoiceProps) {
  const [share, setShare] = useState<number | null>(null)
  const [isOver, setOver] = useState(false)
  const [failure, setFailure] = useState<Failure | undefined>()
  const take = async (file: File | undefined) => {
    if (file === undefined) return
    setFailure(undefined)
    try {
      onPath(await uploadFile(file, setShare))
    } catch (error) {
      setFailure(failureOf(error))
    } finally {
      setShare(null)
    }
  }
  return (
    <div
      className={styles.drop}
      data-over={isOver}
      onDragOver={event => {
        event.preventDefault()
        setOver(true)
      }}
      onDragLeave={() => setOver(false)}
      onDrop={event => {
        event.preventDefault()
        setOver(false)
        void take(event.dataTransfer.files[0])
      }}
    >
      <div className={styles.dropRow}>
        <FileButton label={words.choose} disabled={share !== null} onFile={file => void take(file)}>
          <FolderOpen aria-hidden />
          {share === null ? words.choose : words.taking(share)}
        </FileButton>
        <span className="muted">{words.drop}</span>
      </div>
      {failure !== undefined && <FailureText failure={failure} />}
      {children}
    </div>
  )
}
