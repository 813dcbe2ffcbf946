/** The keys under which the preferences store a topic's columns. */

export const fieldsKey = (connection: string, topic: string): string => `fields.${connection}.${topic}`.slice(0, 200)

/** The column layout is stored under `columns.` followed by this key. */
export const layoutKey = (topic: string): string => `messages.${topic}`.slice(0, 180)
