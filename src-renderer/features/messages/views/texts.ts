/** The texts of saved views. A saved view gives a name to a state of the Messages tab: its query, range, columns, order and decoders. */
export const texts = {
  /** The menu that lists the views. `nameWith` and `openHint` are its label and its tooltip while a view is open. */
  menu: {
    name: 'Saved views',
    nameWith: (openViewName: string) => `Saved views: ${openViewName}`,
    openHint: (name: string) => `The columns and decoders are those of ${name}. Your own stay as they are.`,
    others: 'Views of other topics',
    unreadable: 'Saved views cannot be read…',
    save: 'Save this view…',
    invalidQuery: 'Correct the query first.',
    manage: 'Manage views…',
    close: (name: string) => `Close ${name}`,
    closeHint: 'back to your own columns',
    anyTopic: 'any topic',
  },

  /** The notifications when a view is opened. Each title is followed by its detail texts. */
  opening: {
    missing: (name: string) => `There is no saved view named ${name}`,
    missingDetail: (path: string) => `It is not in ${path}. Choose your team's file under Settings.`,
    /** The detail if a link has its own query and range, and takes only the columns, order and decoders from the view. */
    missingLayout: 'The rest of the link applies, with your own columns and decoders.',
    unreadable: (name: string) => `The view ${name} cannot be read`,
    /** For a view that opens, but with a warning. */
    misread: (name: string) => `Check the view ${name}`,
    emptyRange: 'Its range ends before it begins, so it shows no records at the moment.',
    /** For a view whose query does not run until the user confirms it. */
    waits: 'Check the query, then press Enter',
    waitsDetail: 'A saved view doesn’t run code on its own, or a regular expression that someone else may have written.',
  },

  /** The dialog that saves a view, with a summary of what is saved. */
  save: {
    title: 'Save view',
    replace: 'Replace view',
    replaces: (summary: string) => `This replaces the view of that name: ${summary}`,
    onlyQuery: 'Save only the query, for any topic',
    topic: 'Topic',
    range: 'Range',
    from: (time: string) => `From ${time}`,
    until: (time: string) => `Until ${time}`,
    onlyNew: 'Only new records',
    live: 'Live',
    liveOn: 'On',
    muted: 'Muted topics',
    records: 'Records',
    query: 'Query',
    matchingCase: (query: string) => `${query} (match case)`,
    columns: 'Columns',
    shownColumns: 'Always shown',
    hiddenColumns: 'Hidden columns',
    order: 'Order',
    orderBy: (column: string, isDescending: boolean) => `${column}, ${isDescending ? 'descending' : 'ascending'}`,
    decoders: 'Decoders',
    leftOut: (filters: string) => `The filters above the rows are not saved: ${filters}. Add them to the query to keep them.`,
    /** Shown if the view needs a newer format of the file in which a team shares its views. */
    saved: (name: string) => `Saved the view ${name}`,
  },

  /** The dialog that lists all views. */
  manage: {
    none: 'No saved views.',
    copyLink: (name: string) => `Copy a link to ${name}`,
    rename: 'Rename view',
    renameOne: (name: string) => `Rename ${name}`,
    delete: 'Delete view',
    deleteOne: (name: string) => `Delete ${name}`,
    deleteNote: (path: string) => `The view will be removed from ${path}.`,
  },
} as const
