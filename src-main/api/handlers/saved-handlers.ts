import type { HandlersOf } from '../../base/calls/handlers.ts'
import { SavedFile } from '../../settings/saved-file.ts'
import type { Workbench } from '../workbench.ts'
import { parseTypedPath } from './app-handlers.ts'

/**
 * Handles the calls for the records, views and searches that the user has saved. They are stored in a YAML file on this computer, so a
 * read-only connection does not restrict them. `saved.useFile` switches to another file, or with a null path back to the default one.
 */
export function savedHandlers({ dataDirectory, settings, project }: Workbench): HandlersOf<'saved'> {
  const file = new SavedFile(dataDirectory, settings, project?.file)
  return {
    'saved.watch': (_input, { signal }) => file.watch(signal),
    'saved.changeRecord': change => file.change({ list: 'records', ...change }).then(() => null),
    'saved.changeAnyView': change => file.change({ list: 'views', ...change }).then(() => null),
    'saved.changeSearch': ({ inDefaultFile, ...change }) =>
      file.change({ list: 'searches', ...change }, inDefaultFile).then(() => null),
    async 'saved.useFile'({ path, create }) {
      await file.use(path === null ? null : parseTypedPath(path, 'YAML'), create)
      return null
    },
  }
}
