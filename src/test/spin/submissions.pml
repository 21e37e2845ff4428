/*
 * A sidecar submits two jobs to three servers, of which one may be killed. docs/internals/segments.md explains the protocol, and
 * scripts/nexusd-model checks this model.
 *
 * A server recognizes a repeated job by its deduplication id, or by a mark, which covers all jobs of the sidecar up to a sequence number.
 * It then confirms the job without admitting it again. So an id or a mark must never reach a server that could outlive all copies of the body.
 *
 * A server may put any of its bodies, ids and marks into a merge, for any other server. The receiver may decline the merge, and its answer may
 * be lost. No step depends on a timeout: the sidecar may repeat its submission at any time, at any server.
 *
 * Each macro that begins with BREAK_ violates one rule, and must make the check fail.
 */
#define SERVERS 3

/* A set of jobs has one bit for each. The mark m covers the first m jobs. */
#define ALL 3
#define COVERED(mark) ((1 << (mark)) - 1)
#define WITHIN(some, all) (((some) & ~(all)) == 0)
#define HAS(set, member) (((set) >> (member)) & 1)

byte running = 7;
bool haveIds;                  /* whether the jobs have ids, or are recognized by the mark */
byte bodies[SERVERS];
byte ids[SERVERS];
byte mark[SERVERS];
byte acked[SERVERS * SERVERS]; /* the bodies that one server knows another to have */
byte done;                     /* the jobs that a worker has done */

#define ACKED(n) (acked[(n) * SERVERS] | acked[(n) * SERVERS + 1] | acked[(n) * SERVERS + 2])
#define KNOWN(n) (haveIds -> ids[n] : COVERED(mark[n]))
#define COPIES(job) (HAS(bodies[0], job) + HAS(bodies[1], job) + HAS(bodies[2], job))

/* The jobs of which a merge with some bodies may carry the evidence. */
#if defined(BREAK_EVIDENCE)
/* It is enough that the bodies were put into an earlier merge. */
#define PROVEN(n, sent) ALL
#else
#define PROVEN(n, sent) ((sent) | (bodies[n] & ACKED(n)) | done)
#endif

#ifdef BREAK_WHOLE_MARK
/* A mark waits only for its last job. */
#define NEEDED(mark) (COVERED(mark) & ~(COVERED(mark) >> 1))
#else
#define NEEDED(mark) COVERED(mark)
#endif

#ifdef BREAK_COUNT
/* A repeated job is confirmed with the copies that a new job would get. */
#define STATED(n, job) (HAS(ACKED(n), job) || (HAS(repeated, job) && (running & ~(1 << n)) != 0) -> 2 : 1)
#else
#define STATED(n, job) (HAS(bodies[n], job) && HAS(ACKED(n), job) -> 2 : 1)
#endif

proctype server(byte n) {
  byte to, sent, count, job, repeated;
end:
  do
  /* The sidecar submits its first jobs, and the server admits those that it does not recognize. */
  :: atomic {
       HAS(running, n) ->
       select(count : 1 .. 2);
       repeated = COVERED(count) & KNOWN(n);
       bodies[n] = bodies[n] | (COVERED(count) & ~repeated & ~done);
       ids[n] = (haveIds -> ids[n] | COVERED(count) : 0);
       mark[n] = (!haveIds && count > mark[n] -> count : mark[n]);

       /* The confirmation. The job is done, or is on as many running servers as the confirmation states. */
       select(job : 0 .. 1);
       assert(job >= count || HAS(done, job) || COPIES(job) >= STATED(n, job));
       count = 0;
       job = 0;
       repeated = 0
     }

  /* A merge that the receiver takes. One that is declined or lost changes nothing. */
  :: atomic {
       HAS(running, n) && (bodies[n] | KNOWN(n)) != 0 ->
       if
       :: n != 0 && HAS(running, 0) -> to = 0
       :: n != 1 && HAS(running, 1) -> to = 1
       :: n != 2 && HAS(running, 2) -> to = 2
       fi;
       if
       :: HAS(bodies[n], 0) -> sent = 1
       :: HAS(bodies[n], 1) -> sent = 2
       :: bodies[n] == ALL -> sent = ALL
       :: skip
       fi;
       if
       :: HAS(ids[n] & PROVEN(n, sent), 0) -> ids[to] = ids[to] | 1
       :: HAS(ids[n] & PROVEN(n, sent), 1) -> ids[to] = ids[to] | 2
       :: (ids[n] & PROVEN(n, sent)) == ALL -> ids[to] = ALL
       :: mark[n] > mark[to] && WITHIN(NEEDED(mark[n]), PROVEN(n, sent)) -> mark[to] = mark[n]
       :: skip
       fi;
       if
       :: d_step { bodies[to] = bodies[to] | sent; acked[n * SERVERS + to] = acked[n * SERVERS + to] | sent }
       /* The answer is lost or late. */
       :: bodies[to] = bodies[to] | sent
#ifdef BREAK_WHOLE_MERGE
       /* The receiver has room for the ids and the mark, and declines only the bodies. */
       :: skip
#endif
       fi;
       to = 0;
       sent = 0
     }

  /* A worker does a job. The other model covers the spreading of ends. */
  :: d_step { HAS(bodies[n] & ~done, 0) -> done = done | 1 }
  :: d_step { HAS(bodies[n] & ~done, 1) -> done = done | 2 }

  /* The server is killed, and the others stop counting its copies. */
  :: d_step {
       running == 7 ->
       running = running & ~(1 << n);
       bodies[n] = 0;
       ids[n] = 0;
       mark[n] = 0;
       for (to : 0 .. SERVERS - 1) {
         acked[n * SERVERS + to] = 0;
         acked[to * SERVERS + n] = 0
       };
       to = 0
     }
  od
}

init {
  atomic {
    if
    :: haveIds = true
    :: haveIds = false
    fi;
    run server(0);
    run server(1);
    run server(2)
  }
}
