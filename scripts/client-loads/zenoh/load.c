/*
 * A Zenoh router, and the load of `scripts/nexusd-compare --summary` for it, through zenoh-c.
 *
 *   zenoh-load router LISTEN [CONNECT]    prints a line when it listens, and ends with its standard input
 *   zenoh-load load PUBLISH_AT SUBSCRIBE_AT SUBSCRIBERS BYTES WINDOW RATE WARM_UP_S DURATION_S    prints JSON
 *
 * Each client has a session of its own. The publisher blocks when Zenoh is congested, so that nothing is dropped.
 */
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>
#include <zenoh.h>

enum { MAX_SUBSCRIBERS = 64, MAX_LATENCIES = 1 << 20, POLL_NS = 100000, PROBE_PAUSE_NS = 20000000 };
static const int64_t SECOND_NS = 1000000000, TIMEOUT_NS = 30 * 1000000000LL;

static struct subscriber {
    _Alignas(64) atomic_long received;
    atomic_bool is_reached;
    z_owned_session_t session;
} subscribers[MAX_SUBSCRIBERS];
static int subscriber_count;
static size_t payload_bytes;
static uint8_t *payload;
static long window, rate;
static z_owned_publisher_t publisher;
/* Of the first subscriber, by the number of the message. */
static int64_t latencies_ns[MAX_LATENCIES];

static void require(bool condition, const char *failure) {
    if (!condition) {
        fprintf(stderr, "zenoh-load: %s\n", failure);
        exit(1);
    }
}

static int64_t now_ns(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * SECOND_NS + time.tv_nsec;
}

static void sleep_until(int64_t ns) {
    clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &(struct timespec){ns / SECOND_NS, ns % SECOND_NS}, NULL);
}

static void configure(z_owned_config_t *config, const char *key, const char *format, const char *value) {
    char json[256];
    snprintf(json, sizeof json, format, value);
    require(zc_config_insert_json5(z_loan_mut(*config), key, json) == Z_OK, key);
}

static void open_session(z_owned_session_t *session, const char *listen, const char *connect) {
    z_owned_config_t config;
    z_config_default(&config);
    configure(&config, "mode", "'%s'", listen ? "router" : "client");
    configure(&config, "scouting/multicast/enabled", "%s", "false");
    if (listen) configure(&config, "listen/endpoints", "['%s']", listen);
    if (connect) configure(&config, "connect/endpoints", "['%s']", connect);
    require(z_open(session, z_move(config), NULL) == Z_OK, "cannot open a session");
}

/* A payload begins with the time at which it was due; that of a probe is 0. */
static void on_sample(z_loaned_sample_t *sample, void *context) {
    struct subscriber *subscriber = context;
    int64_t due_ns;
    z_bytes_reader_t reader = z_bytes_get_reader(z_sample_payload(sample));
    z_bytes_reader_read(&reader, (uint8_t *)&due_ns, sizeof due_ns);
    if (due_ns == 0) {
        subscriber->is_reached = true;
        return;
    }
    if (subscriber == subscribers) latencies_ns[subscriber->received % MAX_LATENCIES] = now_ns() - due_ns;
    subscriber->received++;
}

static void publish(int64_t due_ns) {
    z_owned_bytes_t bytes;
    memcpy(payload, &due_ns, sizeof due_ns);
    z_bytes_copy_from_buf(&bytes, payload, payload_bytes);
    require(z_publisher_put(z_loan(publisher), z_move(bytes), NULL) == Z_OK, "cannot publish");
}

static long slowest(void) {
    long least = subscribers[0].received;
    for (int i = 1; i < subscriber_count; i++) {
        if (subscribers[i].received < least) least = subscribers[i].received;
    }
    return least;
}

/* Publishes for a time and waits for the subscribers; returns the number of messages. */
static long run_phase(double seconds) {
    for (int i = 0; i < subscriber_count; i++) subscribers[i].received = 0;
    int64_t start_ns = now_ns(), end_ns = start_ns + (int64_t)(seconds * SECOND_NS);
    long published = 0, allowed = window;
    for (int64_t due_ns = start_ns; due_ns < end_ns; due_ns = rate ? start_ns + published * SECOND_NS / rate : now_ns()) {
        if (rate) sleep_until(due_ns);
        if (published == allowed) allowed = slowest() + window;
        if (published == allowed) {
            sleep_until(now_ns() + POLL_NS);
            require(now_ns() < end_ns + TIMEOUT_NS, "the subscribers make no progress");
        } else {
            publish(due_ns);
            published++;
        }
    }
    while (slowest() < published && now_ns() < end_ns + TIMEOUT_NS) sleep_until(now_ns() + POLL_NS);
    return published;
}

static long received(void) {
    long sum = 0;
    for (int i = 0; i < subscriber_count; i++) sum += subscribers[i].received;
    return sum;
}

static int ascending(const void *a, const void *b) {
    return (*(const int64_t *)a > *(const int64_t *)b) - (*(const int64_t *)a < *(const int64_t *)b);
}

static void connect_clients(z_owned_session_t *session, const char *publish_at, const char *subscribe_at) {
    z_view_keyexpr_t key;
    z_view_keyexpr_from_str(&key, "bench/load");
    for (struct subscriber *each = subscribers; each < subscribers + subscriber_count; each++) {
        z_owned_closure_sample_t callback;
        z_closure(&callback, on_sample, NULL, each);
        open_session(&each->session, NULL, subscribe_at);
        require(z_declare_background_subscriber(z_loan(each->session), z_loan(key), z_move(callback), NULL) == Z_OK,
                "cannot subscribe");
    }
    z_publisher_options_t options;
    z_publisher_options_default(&options);
    options.congestion_control = Z_CONGESTION_CONTROL_BLOCK;
    open_session(session, NULL, publish_at);
    require(z_declare_publisher(z_loan(*session), &publisher, z_loan(key), &options) == Z_OK, "no publisher");
    int64_t end_ns = now_ns() + TIMEOUT_NS;
    for (int i = 0; i < subscriber_count; i++) {
        while (!subscribers[i].is_reached) {
            require(now_ns() < end_ns, "messages do not reach a subscriber");
            publish(0);
            sleep_until(now_ns() + PROBE_PAUSE_NS);
        }
    }
}

int main(int count, char **arguments) {
    z_owned_session_t session;
    if ((count == 3 || count == 4) && strcmp(arguments[1], "router") == 0) {
        open_session(&session, arguments[2], arguments[3]);
        puts("listening");
        fflush(stdout);
        while (getchar() != EOF) continue;
        _exit(0);
    }
    require(count == 10 && strcmp(arguments[1], "load") == 0, "the arguments are described in zenoh.c");
    subscriber_count = atoi(arguments[4]);
    payload_bytes = (size_t)atol(arguments[5]);
    window = atol(arguments[6]);
    rate = atol(arguments[7]);
    require(subscriber_count >= 1 && subscriber_count <= MAX_SUBSCRIBERS, "SUBSCRIBERS must be from 1 to 64");
    require(payload_bytes >= sizeof(int64_t) && (payload = calloc(payload_bytes, 1)), "BYTES must be at least 8");
    connect_clients(&session, arguments[2], arguments[3]);
    /* Otherwise each paced message would be 50 µs late. */
    if (rate) prctl(PR_SET_TIMERSLACK, 1);

    run_phase(atof(arguments[8]));
    long warm_up = received();
    int64_t start_ns = now_ns();
    long published = run_phase(atof(arguments[9]));
    double seconds = (double)(now_ns() - start_ns) / SECOND_NS;
    long samples = slowest() < MAX_LATENCIES ? slowest() : MAX_LATENCIES;
    qsort(latencies_ns, (size_t)samples, sizeof *latencies_ns, ascending);
    printf("{\"received_per_second\":%.1f,\"received_with_warm_up\":%ld,\"lost\":%ld,\"p50_us\":%.1f,\"p99_us\":%.1f}\n",
           received() / seconds, warm_up + received(), published * subscriber_count - received(),
           latencies_ns[samples / 2] / 1e3, latencies_ns[samples * 99 / 100] / 1e3);
    fflush(stdout);
    _exit(0);
}
