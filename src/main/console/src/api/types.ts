/** The answers of /api/v1: the generated types, and narrower ones where the console relies on more than the messages state. */
import type * as Api from "./generated";

export type * from "./generated";

export type Right = keyof Api.Rights;
export type HealthLevel = Api.NodeHealth["level"];
export type JobState = Exclude<Api.JobView["state"], "any">;

export interface JobView extends Api.JobView {
  id: string;
  topic: string;
  state: JobState;
  node: string;
}

export interface TrackedJobView extends Api.TrackedJobView {
  id: string;
  topic: string;
  group: string;
}

export interface JobPage extends Api.JobPage {
  jobs: JobView[];
}
