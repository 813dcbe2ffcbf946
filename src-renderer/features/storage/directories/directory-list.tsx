// Shows the log directories side by side, with their size and the free space on their disks. Clicking a directory filters the page to it.
import type { DirectoryEntry, LogDirectoryView } from '../../../../src-main/contract/views/directories.ts'
import { classes } from '../../../widgets/classes.ts'
import { formatBytes, plural } from '../../../../src-main/shared/text/numbers.ts'
import { Status } from '../../../widgets/display/marks.tsx'
import styles from './directories.module.css'
import { sumEntries } from './directory-content.ts'
import { texts } from './texts.ts'

interface DirectoryListProps {
  readonly directories: readonly LogDirectoryView[]
  /** The folders and files in all directories. An entry's `directory` is an index into `directories`. */
  readonly entries: readonly DirectoryEntry[]
  /** The index of the directory that the rest of the page is filtered to, or null for all. */
  readonly chosen: number | null
  readonly onChoose: (directory: number | null) => void
}

export const LogDirectoryList = ({ directories, entries, chosen, onChoose }: DirectoryListProps) => (
  <div className={styles.directories} role="group" aria-label={texts.directories.title}>
    {directories.map((directory, index) => (
      <button
        key={directory.path}
        type="button"
        className={classes(styles.directory, chosen === index && styles.chosen)}
        aria-pressed={chosen === index}
        title={texts.directories.chooseHint}
        onClick={() => onChoose(chosen === index ? null : index)}
      >
        <Directory directory={directory} entries={entries.filter(entry => entry.directory === index)} />
      </button>
    ))}
  </div>
)

interface DirectoryProps {
  readonly directory: LogDirectoryView
  readonly entries: readonly DirectoryEntry[]
}

function Directory({ directory, entries }: DirectoryProps) {
  const { path, brokerId, disk, problems } = directory
  return (
    <>
      <span className={styles.line}>
        <b>{texts.directories.broker(brokerId)}</b>
        <span className="grow" />
        <b>{formatBytes(sumEntries(entries, 'sizeBytes'))}</b>
      </span>
      <span className="mono faint cut cut-start" title={path}>
        <bdi>{path}</bdi>
      </span>
      {disk !== null && (
        <span className={styles.disk}>
          <i style={{ width: `${computeUsedPercent(disk)}%` }} />
        </span>
      )}
      <span className={styles.line}>
        {disk !== null && (
          <span className="muted" title={texts.directories.freeHint}>
            {texts.directories.free(disk.freeBytes, disk.totalBytes)}
          </span>
        )}
        <span className="grow" />
        {problems.length > 0 && <Status tone="warn">{plural(problems.length, 'problem')}</Status>}
      </span>
    </>
  )
}

const computeUsedPercent = ({ totalBytes, freeBytes }: NonNullable<LogDirectoryView['disk']>): number =>
  (100 * (totalBytes - freeBytes)) / Math.max(1, totalBytes)
